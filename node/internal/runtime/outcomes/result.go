package outcomes

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/odb"
)

// ErrUnreadableResult means that this node lacks the key of a stored result of ctx.once.
var ErrUnreadableResult = errors.New("cannot decrypt the stored result")

// storedResult is a result of ctx.once as a record holds it. At most one field is set.
type storedResult struct {
	Result          []byte `json:"result,omitempty"`
	EncryptedResult []byte `json:"$encrypted_result,omitempty"`
}

// encryptedAnswerPrefix starts the answer of a key whose result is encrypted. Any other answer is the result.
const encryptedAnswerPrefix = `{"$encrypted_result":`

// resultPurpose binds a ciphertext to its record, so that it cannot become the result of another key.
func resultPurpose(key string) string { return "result of " + key }

func isRetainedResult(key string) bool {
	return strings.HasPrefix(key, retainedPrefix) && !strings.HasPrefix(key, retainedKey(idsKey, ""))
}

// resultOf returns the result of a completed key, or a message's copy of one. It is empty for other records.
func resultOf(o odb.Once) (r storedResult) {
	switch {
	case o.State != odb.OnceDone:
	case isRetainedResult(o.Key):
		r = detailsOf(o).storedResult
	case isGenerated(o.Key):
	case !bytes.HasPrefix(o.Answer, []byte(encryptedAnswerPrefix)) || json.Unmarshal(o.Answer, &r) != nil:
		r = storedResult{Result: o.Answer}
	}
	return r
}

// isConfidential reports whether there is something to encrypt. The records of webhook deliveries hold null.
func (r storedResult) isConfidential() bool {
	return r.EncryptedResult != nil || len(r.Result) > 0 && string(r.Result) != "null"
}

// decryptResult returns the result in a record, or nil if it has none. The error is [ErrUnreadableResult].
func (s *Store) decryptResult(ctx context.Context, o odb.Once) ([]byte, error) {
	r := resultOf(o)
	if r.EncryptedResult == nil {
		return r.Result, nil
	}
	ctx, cancel := context.WithTimeout(ctx, odbWait) // for fetching a missing key
	defer cancel()
	plain, err := s.cfg.Cipher.DecryptValue(ctx, r.EncryptedResult, resultPurpose(o.Key))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnreadableResult, err)
	}
	return plain, nil
}

// encryptResult returns o with an encrypted result.
func (s *Store) encryptResult(o odb.Once, plain []byte) (odb.Once, error) {
	encrypted, err := s.cfg.Cipher.EncryptValue(plain, resultPurpose(o.Key))
	if err != nil {
		return o, fmt.Errorf("encrypt the result of %s: %w", o.Key, err)
	}
	r := storedResult{EncryptedResult: encrypted}
	if isRetainedResult(o.Key) {
		d := detailsOf(o)
		d.storedResult = r
		o.Answer = d.encode()
		return o, nil
	}
	o.Answer, err = json.Marshal(r)
	return o, err
}

// resultKey returns the ID of the key that encrypts results, or "" while a member could not read them.
func (s *Store) resultKey(ctx context.Context) (string, error) {
	if upgraded, err := s.isUpgraded(ctx); !upgraded {
		return "", err
	}
	return s.cfg.Cipher.CurrentKey(ctx)
}

// withCurrentResult is [Store.Encrypted] for a record with a result.
func (s *Store) withCurrentResult(ctx context.Context, o odb.Once) (odb.Once, error) {
	key, err := s.resultKey(ctx)
	if key == "" || key == security.EncryptedBy(resultOf(o).EncryptedResult) {
		return o, err
	}
	plain, err := s.decryptResult(ctx, o)
	if err != nil {
		return o, nil //nolint:nilerr // a node that has the key can still read it
	}
	return s.encryptResult(o, plain)
}

// CheckResultKey returns an error if this node could not encrypt a result now. Call it before the function runs.
func (t *Tracker) CheckResultKey(ctx context.Context) error {
	if t == nil {
		return nil
	}
	_, err := t.store.resultKey(ctx)
	return err
}

// Completion returns the record with which a key completes. Its Answer is the result, and can be nil.
func (t *Tracker) Completion(ctx context.Context, o odb.Once) (odb.Once, error) {
	if t == nil || !(storedResult{Result: o.Answer}).isConfidential() {
		return o, nil
	}
	if key, err := t.store.resultKey(ctx); key == "" {
		return o, err
	}
	return t.store.encryptResult(o, o.Answer)
}

// Result returns the result of a completed key, or nil if it could not be stored. The error is [ErrUnreadableResult].
func (t *Tracker) Result(ctx context.Context, o odb.Once) ([]byte, error) {
	if t == nil {
		return o.Answer, nil
	}
	return t.store.decryptResult(ctx, o)
}
