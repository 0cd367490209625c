package outcomes

import (
	"bytes"
	"context"
	"errors"

	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/odb"
)

// batchBytes is the size from which a rotation commits the records that it has collected.
const batchBytes = 1 << 20

// eachConfidential visits the ODB's records that can have an encrypted part, until visit returns false.
func (s *Store) eachConfidential(ctx context.Context, visit func(odb.Once) bool) error {
	return s.scan(ctx, "", "", func(o odb.Once) bool {
		expired := o.State == odb.OnceDone && o.Left <= 0
		if expired || !mayBeConfidential(o) && !resultOf(o).isConfidential() {
			return true
		}
		return visit(o)
	})
}

// keyOf returns the ID of the key that has encrypted a record, if any, and whether this node can read it.
func (s *Store) keyOf(ctx context.Context, o odb.Once) (key string, readable bool) {
	if r := resultOf(o); r.EncryptedResult != nil {
		_, err := s.decryptResult(ctx, o)
		return security.EncryptedBy(r.EncryptedResult), err == nil
	}
	d := detailsOf(o)
	key = security.EncryptedBy(d.Encrypted)
	s.decrypt(ctx, &d)
	return key, d.Encrypted == nil
}

// KeyUsage counts the encrypted records by the ID of their key, and those that cannot be decrypted.
func (s *Store) KeyUsage(ctx context.Context) (byKey map[string]int, unreadable int, err error) {
	byKey = map[string]int{}
	err = s.eachConfidential(ctx, func(o odb.Once) bool {
		if key, readable := s.keyOf(ctx, o); !readable {
			unreadable++
		} else if key != "" {
			byKey[key]++
		}
		return true
	})
	return byKey, unreadable, err
}

// Reencrypt encrypts all records with the current key, including the unencrypted ones of earlier releases. It
// returns how many it has changed, and how many it cannot decrypt.
func (s *Store) Reencrypt(ctx context.Context) (changed, unreadable int, err error) {
	var batch []odb.Once
	var size int
	commit := func() error {
		n, err := s.reencryptPage(ctx, batch)
		changed += n
		batch, size = nil, 0
		return err
	}
	var failure error
	err = s.eachConfidential(ctx, func(o odb.Once) bool {
		if _, readable := s.keyOf(ctx, o); !readable {
			unreadable++
			return true
		}
		batch = append(batch, o)
		size += len(o.Answer)
		if len(batch) == pageSize || size >= batchBytes {
			failure = commit()
		}
		return failure == nil
	})
	if err = errors.Join(err, failure); err == nil {
		err = commit()
	}
	return changed, unreadable, err
}

// reencryptPage changes records in one transaction. If a call or an operator has changed one, it reads them again.
func (s *Store) reencryptPage(ctx context.Context, page []odb.Once) (changed int, err error) {
	for {
		changes, err := s.reencryptions(ctx, page)
		if err != nil || len(changes) == 0 {
			return 0, err
		}
		if err := s.change(ctx, changes...); odb.KindOf(err) != odb.Conflict {
			return len(changes), err
		}
		for i, o := range page {
			if o.State == "" {
				continue
			}
			if page[i], err = s.get(ctx, o.Key); err != nil {
				return 0, err
			}
		}
	}
}

func (s *Store) reencryptions(ctx context.Context, page []odb.Once) (changes []odb.OnceChange, err error) {
	for _, o := range page {
		to, err := s.Encrypted(ctx, o)
		if err != nil {
			return nil, err
		}
		if !bytes.Equal(to.Answer, o.Answer) {
			changes = append(changes, odb.OnceChange{From: &o, To: to})
		}
	}
	return changes, nil
}
