package link

import (
	"context"

	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// Durable runs a call on the queues, dead letters and cursors of the database in use. The call
// runs again if the ODB has moved, in which case its first attempt had no effect. op names the operation
// in errors.
func (l *Link) Durable(op string, call func(odb.Durable) error) error {
	return l.do(op, func(s odb.Store) error {
		d, ok := s.(odb.Durable)
		if !ok {
			return odb.Errorf(odb.Internal, op, "", "this store does not support durable messages")
		}
		return call(d)
	})
}

// MessageIDExpiries returns when the deduplication ID of each publication expires, in Unix microseconds by the
// database's clock, or 0 if it is not stored.
func (l *Link) MessageIDExpiries(ctx context.Context, publications []odb.Publication) ([]int64, error) {
	const op = "read deduplication IDs"
	hashes := make([]string, len(publications))
	for i, p := range publications {
		hashes[i] = sqldb.HashMessageID(p.Topic, p.ID)
	}
	return ask(l, op, serving, func(s odb.Store) ([]int64, error) {
		finder, ok := s.(interface {
			FindMessageIDs(ctx context.Context, hashes []string) (map[string]int64, error)
		})
		if !ok {
			return nil, odb.Errorf(odb.Internal, op, "", "this store cannot look up deduplication IDs")
		}
		found, err := finder.FindMessageIDs(ctx, hashes)
		expiries := make([]int64, len(hashes))
		for i, hash := range hashes {
			expiries[i] = found[hash]
		}
		return expiries, err
	})
}
