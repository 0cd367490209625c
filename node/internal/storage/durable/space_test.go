package durable_test

import (
	"context"
	"errors"
	"testing"

	"signalbox.internal/node/internal/storage/durable"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// atReserve is an ODB whose disk has only its reserve left.
type atReserve struct{ *sqldb.DB }

func (atReserve) CheckSpace(context.Context, int64) error {
	return &odb.Error{Kind: odb.Conflict, Err: &odb.LowDisk{Where: "/data"}}
}

func TestReserveIsOnlyForDraining(t *testing.T) {
	t.Parallel()
	ctx, f := t.Context(), filled(t, 2)
	s := durable.New(durable.Config{ODB: durable.FixedODB{Store: atReserve{f.db}}, Ring: f.ring})
	_, published := s.Enqueue(ctx, []odb.Publication{message("new", 0)})
	fromBroker := s.PutDeadLetter(ctx, odb.DeadLetter{ID: "a", Channel: "mqtt"}, odb.QueueLimit{})
	for what, err := range map[string]error{"a publication": published, "the dead letter of a broker's message": fromBroker} {
		if _, low := errors.AsType[*odb.LowDisk](err); !low {
			t.Errorf("%s: got %v, want a LowDisk error", what, err)
		}
	}
	must(t, s.PutDeadLetter(ctx, odb.DeadLetter{ID: "b", Channel: "q"}, odb.QueueLimit{}))
	must(t, s.SettleQueued(ctx, []odb.Settlement{{Queue: "q", Seq: 1}}))
}
