package topics_test

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"math"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

func TestPatterns(t *testing.T) {
	t.Parallel()
	for pattern, cases := range map[string]map[string]bool{
		"orders.new":    {"orders.new": true, "ORDERS.New": true, "ordersXnew": false, "orders.new.eu": false, "x.orders.new": false, "orders.new\n": false},
		"Orders.*":      {"orders.new": true, "orders.new.eu": false, "orders": false, "ordersXnew": false, "orders.a/b": false},
		"orders.**":     {"orders": true, "orders.new.eu": true, "orders2": false},
		"**.new":        {"new": true, "a.b.new": true, "renew": false},
		"orders.**.new": {"orders.new": true, "orders.a.b.new": true, "orders.renew": false},
		"/shop/*":       {"/shop/new": true, "/shop/new/eu": false, "shop/new": false},
		"/shop/**":      {"/shop/new/eu": true, "/shops": false},
		"a+(b|c)*":      {"a+(b|c)1": true, "aab": false, "c": false},
	} {
		for topic, want := range cases {
			if got := topics.Matches([]string{pattern}, topic); got != want {
				t.Errorf("%q matches %q: %v, want %v", pattern, topic, got, want)
			}
		}
	}
}

func FuzzPatterns(f *testing.F) {
	f.Add("a.**.b*", "a.x.b")
	f.Add(`\Q*[`, "\xff")
	f.Fuzz(func(t *testing.T, pattern, topic string) {
		if topics.Matches([]string{"public." + pattern}, "secret."+topic) {
			t.Errorf("the pattern public.%s matches secret.%s", pattern, topic)
		}
	})
}

// faultyStore runs a hook after each read, and can lose the confirmation of a removal.
type faultyStore struct {
	*sqldb.DB
	afterRead   func()
	unconfirmed bool
}

func (s *faultyStore) ReadQueue(ctx context.Context, q odb.QueueQuery) ([]odb.Queued, error) {
	defer s.afterRead()
	return s.DB.ReadQueue(ctx, q)
}

func (s *faultyStore) SettleQueued(ctx context.Context, list []odb.Settlement) error {
	if err := s.DB.SettleQueued(ctx, list); err != nil || !s.unconfirmed {
		return err
	}
	return errors.New("connection reset")
}

func TestPullLosesNothing(t *testing.T) {
	t.Parallel()
	store, ahead := &faultyStore{DB: openDB(t), afterRead: func() {}}, atomic.Int64{}
	m := topics.New(topics.Config{
		Node: "n", Store: store, Leases: store, Log: slog.New(slog.DiscardHandler),
		Now: func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) },
	})
	t.Cleanup(func() { _ = m.Close() })
	snap, err := odb.NewSnapshot(1, []odb.Definition{{ID: odb.NewID(), Kind: "pubsub", Name: "c", Version: 1, Spec: json.RawMessage(`{"topics":["t"]}`)}})
	if err != nil {
		t.Fatal(err)
	}
	m.Apply(t.Context(), snap)
	pull := func(ctx context.Context) (bodies string, err error) {
		out, err := m.Pull(ctx, m.Client("c"), topics.Pull{MaxMessages: 10, MaxSize: math.MaxInt32, Size: func(topics.Message) int { return 1 }, Remove: true})
		for _, message := range out.Messages {
			bodies += string(message.Body)
		}
		return bodies, err
	}
	want := func(when, want string) {
		t.Helper()
		if got, err := pull(t.Context()); got != want || err != nil {
			t.Fatalf("%s: got %q, %v; want %q", when, got, err, want)
		}
	}
	publish := func(body string, expiration int64) {
		t.Helper()
		if _, err := m.PublishFor(t.Context(), &service.Call{}, &topics.Client{}, json.RawMessage(body), topics.Properties{Topic: "T", Expiration: expiration}); err != nil {
			t.Fatal(err)
		}
	}

	publish("1", 0)
	ctx, disconnect := context.WithCancel(t.Context())
	store.afterRead = disconnect
	if got, err := pull(ctx); err == nil {
		t.Fatalf("a caller that has disconnected received %q", got)
	}
	store.unconfirmed = true
	want("after a disconnection, with an unconfirmed removal", "1")
	store.unconfirmed = false
	want("after the removal", "")

	for range 3 { // more than one window
		publish(`"`+strings.Repeat("x", 3<<20)+`"`, 60)
	}
	publish("2", 0)
	publish("3", 7200)
	ahead.Store(int64(time.Hour))
	want("behind expired messages", "23")

	if _, err := m.Publish(t.Context(), "", "t", topicapi.Publish{Body: json.RawMessage("4"), Delay: "1ms"}); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "the delayed message is pulled", func() bool {
		got, _ := pull(t.Context())
		return got == "4"
	})
}
