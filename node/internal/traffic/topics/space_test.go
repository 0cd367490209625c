package topics_test

import (
	"context"
	"sync/atomic"
	"testing"

	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// smallDisk is an ODB whose disk reserve is in use while low is set.
type smallDisk struct {
	*sqldb.DB
	low atomic.Bool
}

func (d *smallDisk) CheckSpace(context.Context, int64) error {
	if d.low.Load() {
		return &odb.Error{Kind: odb.Conflict, Err: &odb.LowDisk{Where: "node a"}}
	}
	return nil
}

func (d *smallDisk) Enqueue(ctx context.Context, p []odb.Publication) ([]odb.Enqueued, error) {
	if err := d.CheckSpace(ctx, 0); err != nil {
		return nil, err
	}
	return d.DB.Enqueue(ctx, p)
}

func TestLowDiskRejectsPublishers(t *testing.T) {
	t.Parallel()
	disk := &smallDisk{DB: openDB(t)}
	r := &rig{Manager: topics.New(topics.Config{Node: "a", Store: disk, Leases: disk}), t: t}
	r.apply(channel(t, "billing", `"name":"orders"`))
	disk.low.Store(true)
	if _, err := r.Publish(t.Context(), "", "orders", topicapi.Publish{}); codeOf(err) != topics.CodeFull {
		t.Errorf("got %v, want %s", err, topics.CodeFull)
	}
	r.awaitProblem("the disk of node a is nearly full")

	disk.low.Store(false)
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error)
	go func() { done <- r.Run(ctx) }()
	r.awaitProblem("") // without another publisher
	stop()
	<-done
}
