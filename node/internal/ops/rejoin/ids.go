package rejoin

import (
	"context"
	"errors"
	"slices"

	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb" //nolint:depguard // a superseded replica is always a SQLite file
)

// idStore gives access to hashed deduplication IDs.
type idStore interface {
	FindMessageIDs(ctx context.Context, hashes []string) (map[string]int64, error)
	ImportMessageIDs(ctx context.Context, ids []sqldb.MessageID) error
}

func (m *merger) withIDs(call func(idStore) error) error {
	return m.Store.Durable("merge deduplication IDs", func(d odb.Durable) error {
		s, ok := d.(idStore)
		if !ok {
			return errors.New("this ODB cannot import deduplication IDs")
		}
		return call(s)
	})
}

func (m *merger) findIDs(ctx context.Context, hashes ...string) (found map[string]int64, err error) {
	err = m.withIDs(func(s idStore) error {
		found, err = s.FindMessageIDs(ctx, hashes)
		return err
	})
	return found, err
}

// mergeIDs imports the deduplication IDs that the current ODB lacks, with their exact expiry.
func (m *merger) mergeIDs(ctx context.Context) error {
	for after := ""; ; {
		page, err := m.old.ListMessageIDs(ctx, after, m.start)
		if err != nil || len(page) == 0 {
			return err
		}
		hashes := make([]string, len(page))
		for i, id := range page {
			hashes[i], after = id.Hash, id.Hash
		}
		found, err := m.findIDs(ctx, hashes...)
		if err != nil {
			return err
		}
		if page = slices.DeleteFunc(page, func(id sqldb.MessageID) bool { return found[id.Hash] != 0 }); len(page) == 0 {
			continue
		}
		if err := m.withIDs(func(s idStore) error { return s.ImportMessageIDs(ctx, page) }); err != nil {
			return err
		}
	}
}

// acceptedTwice reports whether each ODB has accepted the message with this ID and digest. The digest can be empty.
func (m *merger) acceptedTwice(ctx context.Context, topic, id, digest string) (bool, error) {
	h := messageHashes{id: sqldb.HashMessageID(topic, id)}
	h.hasDigest, h.digest = sqldb.HashDigest(h.id, digest)
	hashes := []string{h.id, h.hasDigest, h.digest}
	old, err := m.old.FindMessageIDs(ctx, hashes)
	if err != nil || len(old) == 0 {
		return false, err
	}
	current, err := m.findIDs(ctx, hashes...)
	return h.inBoth(old, current), err
}

// messageHashes are those under which an ODB remembers a message; see [sqldb.HashDigest].
type messageHashes struct{ id, hasDigest, digest string }

// inBoth judges by the hashes' expiry times. Equal ones show that hashes were stored together, or that the current
// ODB has only imported them.
func (h messageHashes) inBoth(old, current map[string]int64) bool {
	until := current[h.id]
	if old[h.id] == 0 || until == 0 || until == old[h.id] {
		return false
	}
	bothHaveDigests := old[h.digest] != 0 && current[h.hasDigest] == until
	return !bothHaveDigests || current[h.digest] == until
}
