package outcomes

import (
	"bytes"
	"context"
	"errors"
	"math"
	"slices"

	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/odb"
)

// confidentialRecords returns the ODB's records that can have an encrypted part.
func (l *Ledger) confidentialRecords(ctx context.Context) ([]odb.Once, error) {
	all, err := l.cfg.Store.ListOnces(ctx, odb.OnceQuery{Lost: true, Limit: math.MaxInt32})
	if err != nil {
		return nil, err
	}
	all = slices.DeleteFunc(all, func(o odb.Once) bool { return isWrite(o.Key) || isToolCall(o.Key) })
	add := func(o odb.Once) bool {
		if expired := isToolCall(o.Key) && o.State == odb.OnceDone && o.Left <= 0; !expired {
			all = append(all, o)
		}
		return true
	}
	err = errors.Join(l.scan(ctx, writePrefix, "", add), l.scan(ctx, toolPrefix, "", add))
	return all, err
}

// KeyUsage counts the encrypted records by the ID of their key, and those that cannot be decrypted.
func (l *Ledger) KeyUsage(ctx context.Context) (byKey map[string]int, unreadable int, err error) {
	all, err := l.confidentialRecords(ctx)
	byKey = map[string]int{}
	for _, o := range all {
		d := detailsOf(o)
		key := security.EncryptedBy(d.Encrypted)
		l.decrypt(ctx, &d)
		if d.Encrypted != nil {
			unreadable++
		} else if key != "" {
			byKey[key]++
		}
	}
	return byKey, unreadable, err
}

// Reencrypt encrypts all records with the current key, including the unencrypted ones of earlier releases. It
// returns how many it has changed, and how many it cannot decrypt.
func (l *Ledger) Reencrypt(ctx context.Context) (changed, unreadable int, err error) {
	all, err := l.confidentialRecords(ctx)
	if err != nil {
		return 0, 0, err
	}
	for page := range slices.Chunk(all, pageSize) {
		n, err := l.reencryptPage(ctx, page)
		if err != nil {
			return changed, 0, err
		}
		changed += n
	}
	_, unreadable, err = l.KeyUsage(ctx)
	return changed, unreadable, err
}

// reencryptPage changes records in one transaction. If a call or an operator has changed one, it reads them again.
func (l *Ledger) reencryptPage(ctx context.Context, page []odb.Once) (changed int, err error) {
	for {
		changes, err := l.reencryptions(ctx, page)
		if err != nil || len(changes) == 0 {
			return 0, err
		}
		if err := l.change(ctx, changes...); odb.KindOf(err) != odb.Conflict {
			return len(changes), err
		}
		for i, o := range page {
			if o.State == "" {
				continue
			}
			if page[i], err = l.get(ctx, o.Key); err != nil {
				return 0, err
			}
		}
	}
}

func (l *Ledger) reencryptions(ctx context.Context, page []odb.Once) (changes []odb.OnceChange, err error) {
	for _, o := range page {
		to, err := l.Encrypted(ctx, o)
		if err != nil {
			return nil, err
		}
		if !bytes.Equal(to.Answer, o.Answer) {
			changes = append(changes, odb.OnceChange{From: &o, To: to})
		}
	}
	return changes, nil
}
