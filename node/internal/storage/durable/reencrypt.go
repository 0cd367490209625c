package durable

import (
	"context"
	"crypto/sha256"
	"fmt"
	"time"

	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/odb"
)

// Reencryption is the progress of [Store.Reencrypt].
type Reencryption struct {
	Key        string // ID of the primary key, with which values are encrypted
	Values     int    // re-encrypted so far
	Unreadable int    // left unchanged, because they cannot be decrypted
	Finished   bool

	after odb.PayloadRef // the last record processed
}

// Reencrypt re-encrypts with the primary key all values that were encrypted with another key, in
// small transactions. If timeLimit is positive, it returns after about that long, and the next call
// resumes the pass. A call after a finished pass starts a new pass.
func (s *Store) Reencrypt(ctx context.Context, timeLimit time.Duration) (Reencryption, error) {
	s.reencryptMu.Lock()
	defer s.reencryptMu.Unlock()
	r := &s.reencryption
	for started := time.Now(); ; {
		if primary := s.cfg.Ring.Primary(); r.Finished || r.Key != primary {
			*r = Reencryption{Key: primary}
		}
		err := s.reencryptPage(ctx, r)
		if err != nil || r.Finished || timeLimit > 0 && time.Since(started) >= timeLimit {
			return *r, err
		}
	}
}

// readPayloads returns the page of encrypted values that follows the given record.
func (s *Store) readPayloads(ctx context.Context, after odb.PayloadRef) ([]odb.Payload, error) {
	return callODB(s, "read stored messages", func(d odb.Durable) ([]odb.Payload, error) { return d.ReadPayloads(ctx, after) })
}

// reencryptPage re-encrypts the next page of stored values and updates the progress in r.
func (s *Store) reencryptPage(ctx context.Context, r *Reencryption) error {
	page, err := s.readPayloads(ctx, r.after)
	if err != nil {
		return err
	}
	if len(page) == 0 {
		err = s.reencryptExternal(ctx, r)
		r.Finished = err == nil
		return err
	}
	var replacements []odb.PayloadReplacement
	unreadable := 0
	for _, p := range page {
		if len(p.Data) == 0 || security.EncryptedBy(p.Data) == r.Key {
			continue
		}
		plain, err := s.decrypt(ctx, p.Ref, p.Data)
		if err != nil {
			unreadable++
			continue
		}
		old := sha256.Sum256(p.Data)
		if p.Data, err = s.encrypt(p.Ref, plain); err != nil {
			return err
		}
		replacements = append(replacements, odb.PayloadReplacement{Payload: p, Old: old})
	}
	if err := s.cfg.ODB.Durable("re-encrypt stored messages", func(d odb.Durable) error { return d.ReplacePayloads(ctx, replacements) }); err != nil {
		return err
	}
	r.after, r.Values, r.Unreadable = page[len(page)-1].Ref, r.Values+len(replacements), r.Unreadable+unreadable
	return nil
}

// KeyUsage counts the stored values per encryption key ID, and the values that cannot be decrypted.
// It reads every stored value.
func (s *Store) KeyUsage(ctx context.Context) (byKey map[string]int, unreadable int, err error) {
	if byKey, unreadable, err = s.externalKeyUsage(ctx); err != nil {
		return nil, 0, err
	}
	for after := (odb.PayloadRef{}); ; {
		page, err := s.readPayloads(ctx, after)
		if err != nil || len(page) == 0 {
			return byKey, unreadable, err
		}
		for _, p := range page {
			if _, err := s.decrypt(ctx, p.Ref, p.Data); err != nil {
				unreadable++
			} else if len(p.Data) > 0 {
				byKey[security.EncryptedBy(p.Data)]++
			}
		}
		after = page[len(page)-1].Ref
	}
}

// Check adds a finding to report that says whether all stored values can be decrypted. It adds
// nothing if no values are stored.
func (s *Store) Check(ctx context.Context, report *odb.CheckReport) {
	const check = "message keys"
	byKey, unreadable, err := s.KeyUsage(ctx)
	total := unreadable
	for _, n := range byKey {
		total += n
	}
	switch {
	case err != nil:
		report.Add(check, odb.FindingWarning, "cannot be checked: "+err.Error(), "")
	case unreadable > 0:
		report.Add(check, odb.FindingFault, fmt.Sprintf("%d of %d stored values of messages, workflow runs, dead letters and cursors cannot be decrypted", unreadable, total),
			`start a node that has their key, or restore the key ring from a backup; if the ODB file is damaged, run "signalbox odb salvage"`)
	case total > 0:
		report.Add(check, odb.FindingOK, fmt.Sprintf("all %d stored values of messages, workflow runs, dead letters and cursors can be decrypted", total), "")
	}
}
