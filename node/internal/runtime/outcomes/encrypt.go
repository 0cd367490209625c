package outcomes

import (
	"context"
	"encoding/json"
	"fmt"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/odb"
)

// Cipher encrypts with the cluster's keys; *durable.Store implements it.
type Cipher interface {
	// CurrentKey returns the ID of the cluster's current key, which EncryptValue uses from then on. It needs the ODB.
	CurrentKey(ctx context.Context) (string, error)
	// EncryptValue does not need the ODB.
	EncryptValue(plain []byte, purpose string) ([]byte, error)
	DecryptValue(ctx context.Context, stored []byte, purpose string) ([]byte, error)
}

// purpose is the same for all records, because a release moves details to another key.
const purpose = "unknown outcome"

// confidential is the part of the details that is encrypted. Earlier releases have stored it in plaintext.
type confidential struct {
	Keys   []api.BusinessKey `json:"keys,omitempty"`
	Value  string            `json:"value,omitempty"`  // a digest, from which a short value can be guessed
	Text   string            `json:"text,omitempty"`   // the value as operators see it
	Writes string            `json:"writes,omitempty"` // the list that was removed from Held or Later

	Recipients string `json:"recipients,omitempty"` // of an effect's open intent
	Subject    string `json:"subject,omitempty"`
	Correction []byte `json:"correction,omitempty"` // see [Tracker.noteCorrection]

	Tool Result `json:"tool,omitzero"`
}

func (c *confidential) isEmpty() bool {
	return len(c.Keys)+len(c.Correction)+len(c.Tool.Output)+len(c.Tool.Failure) == 0 && c.Value+c.Text+c.Writes+c.Recipients+c.Subject == ""
}

// mayBeConfidential reports whether o is a device write, a claim, or an operation without a result.
func mayBeConfidential(o odb.Once) bool {
	return isWrite(o.Key) || isClaim(o.Key) || o.State != odb.OnceDone
}

// decrypt restores the confidential part of d. d.Encrypted remains set if it is unreadable.
func (s *Store) decrypt(ctx context.Context, d *details) {
	if d.Encrypted == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, odbWait) // for fetching a missing key
	defer cancel()
	plain, err := s.cfg.Cipher.DecryptValue(ctx, d.Encrypted, purpose)
	var part confidential
	if err == nil && json.Unmarshal(plain, &part) == nil {
		d.confidential = part
		d.Encrypted = nil
	}
}

// encrypt returns o with the details d. It encrypts their confidential part, unless they have an encrypted one.
func (s *Store) encrypt(o odb.Once, d details) (odb.Once, error) {
	if d.Encrypted == nil {
		plain, err := json.Marshal(d.confidential)
		if err != nil {
			return o, err
		}
		if d.Encrypted, err = s.cfg.Cipher.EncryptValue(plain, purpose); err != nil {
			return o, fmt.Errorf("encrypt the record %s: %w", o.Key, err)
		}
	}
	d.confidential = confidential{}
	o.Answer = d.encode()
	return o, nil
}

// Encrypted returns a record as the ODB must store it: encrypted with the current key.
// A part that this node cannot decrypt is retained.
func (s *Store) Encrypted(ctx context.Context, o odb.Once) (odb.Once, error) {
	if o.State == "" {
		o.Answer = nil // a replicated ODB logs the whole change
	}
	if resultOf(o).isConfidential() {
		return s.withCurrentResult(ctx, o)
	}
	if !mayBeConfidential(o) {
		return o, nil
	}
	d := detailsOf(o)
	d.extractWrites()
	if d.Encrypted == nil && d.isEmpty() {
		return o, nil
	}
	key, err := s.cfg.Cipher.CurrentKey(ctx)
	if err != nil {
		return o, err
	}
	if security.EncryptedBy(d.Encrypted) == key && d.isEmpty() {
		return o, nil
	}
	s.decrypt(ctx, &d)
	return s.encrypt(o, d)
}

// encryptedLocally is [Store.Encrypted] for the outbox. It needs no ODB, and never loses a record.
func (s *Store) encryptedLocally(o odb.Once) odb.Once {
	if r := resultOf(o); r.Result != nil && r.isConfidential() && s.upgraded.Load() {
		o, err := s.encryptResult(o, r.Result)
		s.outbox.report(err)
		return o
	}
	if !mayBeConfidential(o) {
		return o
	}
	d := detailsOf(o)
	d.extractWrites()
	if d.isEmpty() {
		return o
	}
	o, err := s.encrypt(o, d)
	s.outbox.report(err)
	return o
}
