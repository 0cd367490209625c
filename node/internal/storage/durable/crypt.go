package durable

import (
	"context"
	"strconv"
	"time"

	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/odb"
)

// keyFetchInterval is how long a node waits, after it failed to fetch a missing encryption key, before it asks
// the other nodes again.
const keyFetchInterval = time.Second

// additionalData returns the AEAD additional data that binds a ciphertext to the record that stores it, and the
// maximum plaintext size in bytes. All queued and delayed messages have the same additional data, because the
// same ciphertext is stored in several queues and moves from delayed to queued.
func additionalData(ref odb.PayloadRef) (ad []byte, limit int) {
	switch ref.Kind {
	case odb.PayloadDeadLetterSummary:
		return []byte("dead letter summary\x00" + ref.Name), odb.MaxDeadLetterSummary
	case odb.PayloadDeadLetterBody:
		return []byte("dead letter\x00" + ref.Name), odb.MaxQueuedBody
	case odb.PayloadCursor:
		return []byte("cursor\x00" + ref.Name + "\x00" + ref.Key), odb.MaxCursorValue
	case odb.PayloadWorkflowRun:
		return []byte("workflow run\x00" + ref.Name), odb.MaxWorkflowBody
	case odb.PayloadWorkflowEvent:
		return []byte("workflow event\x00" + ref.Name + "\x00" + strconv.FormatInt(ref.Seq, 10)), odb.MaxWorkflowBody
	case odb.PayloadDelayed, odb.PayloadQueued:
	}
	return []byte("queued message"), odb.MaxQueuedBody
}

// encrypt encrypts a value for the record ref. An empty value stays empty, because an empty cursor
// entry means deletion.
func (s *Store) encrypt(ref odb.PayloadRef, plain []byte) ([]byte, error) {
	ad, limit := additionalData(ref)
	switch {
	case len(plain) == 0:
		return nil, nil
	case len(plain) > limit:
		return nil, odb.Errorf(odb.Invalid, "store message data", ref.Name, "it is too large: %d bytes, the limit is %d", len(plain), limit)
	}
	return s.cfg.Ring.Encrypt(plain, ad)
}

// decrypt decrypts the value of the record ref. If this node lacks the key, it first asks the other
// nodes for the key.
func (s *Store) decrypt(ctx context.Context, ref odb.PayloadRef, stored []byte) ([]byte, error) {
	if len(stored) == 0 {
		return nil, nil
	}
	ad, _ := additionalData(ref)
	return s.decryptWith(ctx, stored, ad)
}

func (s *Store) decryptWith(ctx context.Context, stored, ad []byte) ([]byte, error) {
	if id := security.EncryptedBy(stored); id != "" && !s.cfg.Ring.Has(id) {
		s.fetchKey(ctx, id)
	}
	return s.cfg.Ring.Decrypt(stored, ad)
}

// fetchKey asks the other nodes for an encryption key that was created while this node was offline.
func (s *Store) fetchKey(ctx context.Context, id string) {
	s.fetchMu.Lock()
	defer s.fetchMu.Unlock()
	if s.cfg.FetchKey == nil || s.cfg.Ring.Has(id) || time.Since(s.lastFailedFetch) < keyFetchInterval {
		return
	}
	if s.cfg.FetchKey(ctx, id); !s.cfg.Ring.Has(id) {
		s.lastFailedFetch = time.Now()
	}
}

// Plaintext decrypts a value from [odb.Payloads].
func (s *Store) Plaintext(ctx context.Context, p odb.Payload) ([]byte, error) {
	return s.decrypt(ctx, p.Ref, p.Data)
}
