package topics_test

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// rig is a manager on a SQLite ODB.
type rig struct {
	*topics.Manager
	t    *testing.T
	db   *database
	name string // of the node
}

// database is an ODB that a test can replace or make unreadable.
type database struct {
	atomic.Pointer[sqldb.DB]
	unreadable atomic.Bool
}

func openDB(t *testing.T) *sqldb.DB {
	t.Helper()
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite"), Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	return db
}

func (d *database) Enqueue(ctx context.Context, p []odb.Publication) ([]odb.Enqueued, error) {
	return d.Load().Enqueue(ctx, p)
}

func (d *database) QueueStates(ctx context.Context) ([]odb.QueueState, error) {
	if d.unreadable.Load() {
		return nil, odb.Errorf(odb.Unavailable, "read queues", "", "connection refused")
	}
	return d.Load().QueueStates(ctx)
}

func (d *database) TakeLease(ctx context.Context, name, holder string, ttl time.Duration) (odb.Lease, error) {
	return d.Load().TakeLease(ctx, name, holder, ttl)
}

func (d *database) ReadQueue(ctx context.Context, q odb.QueueQuery) ([]odb.Queued, error) {
	return d.Load().ReadQueue(ctx, q)
}

func (d *database) SettleQueued(ctx context.Context, s []odb.Settlement) error {
	return d.Load().SettleQueued(ctx, s)
}

func (d *database) ReleaseDelayed(ctx context.Context, queue string, limit int) (int, error) {
	return d.Load().ReleaseDelayed(ctx, queue, limit)
}

func (d *database) PurgeQueue(ctx context.Context, queue string, limit int) (int, error) {
	return d.Load().PurgeQueue(ctx, queue, limit)
}

func (d *database) CountDeadLetters(ctx context.Context) (map[string]int64, error) {
	return d.Load().CountDeadLetters(ctx)
}

func (d *database) RenewLease(ctx context.Context, l odb.Lease, ttl time.Duration) (odb.Lease, error) {
	return d.Load().RenewLease(ctx, l, ttl)
}

func (d *database) ReleaseLease(ctx context.Context, l odb.Lease) error {
	return d.Load().ReleaseLease(ctx, l)
}

func (d *database) ReadLease(ctx context.Context, name string) (odb.Lease, error) {
	return d.Load().ReadLease(ctx, name)
}

func (d *database) Revision(ctx context.Context) (int64, error) { return d.Load().Revision(ctx) }

// newRig starts a manager. A nil db is a new one. Unless cfg says otherwise, nothing expires.
func newRig(t *testing.T, db *database, cfg topics.Config, channels ...odb.Named[*odb.ChannelSpec]) *rig {
	t.Helper()
	if db == nil {
		db = &database{}
		db.Store(openDB(t))
	}
	cfg.Node, cfg.Store = cmp.Or(cfg.Node, odb.NewID()), cmp.Or[topics.Store](cfg.Store, db)
	cfg.Leases, cfg.Configuration, cfg.Log = cmp.Or[odb.Leases](cfg.Leases, db), db, slog.New(slog.DiscardHandler)
	cfg.Poll, cfg.Idle, cfg.LeaseTTL = cmp.Or(cfg.Poll, 20*time.Millisecond), cmp.Or(cfg.Idle, time.Hour), time.Hour
	if cfg.Await == nil {
		cfg.Await = func(context.Context, int64) error { return nil }
	}
	r := &rig{topics.New(cfg), t, db, cfg.Node}
	r.apply(channels...)
	var running sync.WaitGroup
	running.Go(func() { _ = r.Run(t.Context()) })
	t.Cleanup(func() {
		running.Wait()
		_ = r.Close()
	})
	return r
}

// channel returns a subscription; topic is the JSON of its topic settings without the braces.
func channel(t *testing.T, name, topic string) odb.Named[*odb.ChannelSpec] {
	t.Helper()
	spec := json.RawMessage(fmt.Sprintf(`{"transport":"topic","service":"s","topic":{%s}}`, topic))
	snap, err := odb.NewSnapshot(1, []odb.Definition{{ID: odb.NewID(), Kind: "channel", Name: name, Version: 1, Spec: spec}})
	if err != nil {
		t.Fatal(err)
	}
	return odb.Each[*odb.ChannelSpec](snap)[0]
}

func (r *rig) apply(channels ...odb.Named[*odb.ChannelSpec]) {
	r.t.Helper()
	var all []odb.Definition
	for _, c := range channels {
		all = append(all, c.Definition)
	}
	snap, err := odb.NewSnapshot(1, all)
	if err != nil {
		r.t.Fatal(err)
	}
	r.Apply(r.t.Context(), snap)
}

// publish publishes to the topic orders.
func (r *rig) publish(ids ...string) {
	r.t.Helper()
	for _, id := range ids {
		if _, err := r.Publish(r.t.Context(), "", "orders", topicapi.Publish{ID: id, Key: "k", Body: text(10)}); err != nil {
			r.t.Fatal(err)
		}
	}
}

func text(size int) json.RawMessage {
	return json.RawMessage(`"` + strings.Repeat("x", size-2) + `"`)
}

func (r *rig) receive(c odb.Named[*odb.ChannelSpec]) connector.Source {
	r.t.Helper()
	s, err := r.Receive(r.t.Context(), connector.Subscription{Named: c})
	if err != nil {
		r.t.Fatal(err)
	}
	return s
}

// next returns the next delivery, which must have the given ID unless that is empty.
func (r *rig) next(s connector.Source, id string) *connector.Delivery {
	r.t.Helper()
	ctx, cancel := context.WithTimeout(r.t.Context(), time.Minute)
	defer cancel()
	d, err := s.Next(ctx)
	if err != nil || id != "" && d.ID != id {
		r.t.Fatalf("Next returned %+v, %v; want the message %s", d, err, id)
	}
	return d
}

func (r *rig) settle(v connector.Verdict, all ...*connector.Delivery) {
	r.t.Helper()
	for _, d := range all {
		if err := d.Settle(r.t.Context(), v, nil); err != nil {
			r.t.Fatal(err)
		}
	}
}

func (r *rig) awaitRevoked(d *connector.Delivery) {
	r.t.Helper()
	select {
	case <-d.Revoked:
	case <-time.After(time.Minute):
		r.t.Fatalf("%s was not revoked", d.ID)
	}
}

// awaitDepths waits until the subscriptions, in the order of their list, have these depths.
func (r *rig) awaitDepths(want ...int64) []topicapi.Subscription {
	r.t.Helper()
	var all []topicapi.Subscription
	testkit.Succeeds(r.t, func() (err error) {
		all, err = r.Subscriptions(r.t.Context())
		if err == nil && !slices.EqualFunc(all, want, func(s topicapi.Subscription, depth int64) bool { return s.Depth == depth }) {
			err = fmt.Errorf("the subscriptions are %+v, want the depths %v", all, want)
		}
		return err
	})
	return all
}

// awaitProblem waits for one problem with the given text, or for none if it is empty.
func (r *rig) awaitProblem(text string) {
	r.t.Helper()
	testkit.Succeeds(r.t, func() error {
		all := r.Problems()
		if text == "" && len(all) == 0 || text != "" && len(all) == 1 && strings.Contains(all[0].Reason, text) {
			return nil
		}
		return fmt.Errorf("the problems are %+v, want %q", all, text)
	})
}

func codeOf(err error) string {
	if err == nil {
		return ""
	}
	return service.AsError(err).Code
}
