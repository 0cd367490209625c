package deadletter_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/internal/storage/durable"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

var (
	channel = odb.Named[*odb.ChannelSpec]{Definition: odb.Definition{ID: odb.NewID(), Name: "orders"}, S: &odb.ChannelSpec{Transport: "amqp"}}
	start   = time.Unix(1.8e9, 0)
)

func open(t *testing.T) (*deadletter.Store, *sqldb.DB) {
	t.Helper()
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	return deadletter.New(deadletter.Config{Letters: db, Leases: db}), db
}

func put(t *testing.T, s *deadletter.Store, d *connector.Delivery, why connector.Failure) string {
	t.Helper()
	if err := s.Put(t.Context(), channel, d, why); err != nil {
		t.Fatal(err)
	}
	return deadletter.KeyOf(channel.ID, d)
}

func sources(t *testing.T, s *deadletter.Store, q deadletter.Query) (all []string) {
	t.Helper()
	if err := s.Each(t.Context(), q, func(l deadletter.Letter) bool { all = append(all, l.Source); return true }); err != nil {
		t.Fatal(err)
	}
	return all
}

func TestRedeliveryReplacesButAReusedIDDoesNot(t *testing.T) {
	s, _ := open(t)
	for _, body := range []string{"a", "a", "b"} {
		put(t, s, &connector.Delivery{ID: "1", Body: []byte(body)}, connector.Failure{At: start})
	}
	if got := sources(t, s, deadletter.Query{}); len(got) != 2 {
		t.Errorf("got %v, want two letters", got)
	}
}

func TestLargeMessageIsStoredWholeAndRemovedWhole(t *testing.T) {
	s, db := open(t)
	hostile := strings.Repeat("\x00<", 100_000) // six bytes each in JSON
	d := &connector.Delivery{ID: hostile, Type: hostile, Body: bytes.Repeat([]byte("0123456\n"), 9<<17), Meta: map[string]any{"text": "a\nb"}}
	key := put(t, s, d, connector.Failure{At: start, Error: hostile, Code: hostile, Place: hostile})
	if got := sources(t, s, deadletter.Query{}); len(got) != 1 {
		t.Fatalf("%d letters are listed, want 1", len(got))
	}
	c, err := s.Claim(t.Context(), key)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Claim(t.Context(), key); !errors.Is(err, deadletter.ErrClaimed) {
		t.Errorf("second claim: %v", err)
	}
	got, err := c.Message(t.Context())
	if err != nil || got.ID != d.ID || !bytes.Equal(got.Body, d.Body) || got.Meta["text"] != "a\nb" {
		t.Fatalf("the message changed: %v", err)
	}
	if err := c.Remove(t.Context()); err != nil {
		t.Fatal(err)
	}
	if counts, err := db.CountDeadLetters(t.Context()); err != nil || len(counts) != 0 {
		t.Errorf("rows remain: %v, %v", counts, err)
	}
}

func TestOnlyTheMessagesOwnFaultIsStored(t *testing.T) {
	s, _ := open(t)
	for code, stored := range map[string]bool{"invalid_body": true, connector.CodeDeliveryLimit: false} {
		c, err := s.Claim(t.Context(), put(t, s, &connector.Delivery{ID: code, Fault: &service.Error{Code: code}}, connector.Failure{At: start}))
		if err != nil {
			t.Fatal(err)
		}
		if got, err := c.Message(t.Context()); err != nil || (got.Fault != nil) != stored {
			t.Errorf("%s: got the message %+v and the error %v", code, got, err)
		}
		if err := c.Remove(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}

func TestListsAcrossPages(t *testing.T) {
	s, _ := open(t)
	var all []string
	for i := range 230 {
		all = append(all, fmt.Sprint(i))
		put(t, s, &connector.Delivery{ID: all[i]}, connector.Failure{At: start.Add(time.Duration(i) * time.Second)})
	}
	q := deadletter.Query{From: start.Add(5 * time.Second), To: start.Add(225 * time.Second), Oldest: true}
	if got := sources(t, s, q); !slices.Equal(got, all[5:225]) {
		t.Errorf("oldest first: %v", got)
	}
	q.Oldest = false
	got := sources(t, s, q)
	if slices.Reverse(got); !slices.Equal(got, all[5:225]) {
		t.Errorf("newest first, reversed: %v", got)
	}
}

func TestUndecryptableLetterCanBeDiscarded(t *testing.T) {
	plain, db := open(t)
	key := put(t, plain, &connector.Delivery{ID: "1", Body: make([]byte, 5<<20)}, connector.Failure{At: start})
	ring, err := security.OpenKeyring(filepath.Join(t.TempDir(), "keys", "ring"))
	if err != nil {
		t.Fatal(err)
	}
	s := deadletter.New(deadletter.Config{Letters: durable.New(durable.Config{ODB: durable.FixedODB{Store: db}, Ring: ring}), Leases: db})
	c, err := s.Claim(t.Context(), key)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.Message(t.Context()); !errors.Is(err, durable.ErrUnreadable) {
		t.Errorf("reading it: %v", err)
	}
	if err := c.Remove(t.Context()); err != nil {
		t.Fatal(err)
	}
	if counts, err := db.CountDeadLetters(t.Context()); err != nil || len(counts) != 0 {
		t.Errorf("rows remain: %v, %v", counts, err)
	}
}

// interruptedLetters fails the first removals.
type interruptedLetters struct {
	odb.DeadLetters
	failures int
}

func (l *interruptedLetters) DeleteDeadLetter(ctx context.Context, id string) (bool, error) {
	if l.failures > 0 {
		l.failures--
		return false, errors.New("no leader is reachable")
	}
	return l.DeadLetters.DeleteDeadLetter(ctx, id)
}

func TestRemovalOfAResentMessageOutlastsAnElection(t *testing.T) {
	_, db := open(t)
	s := deadletter.New(deadletter.Config{Letters: &interruptedLetters{DeadLetters: db, failures: 2}, Leases: db})
	key := put(t, s, &connector.Delivery{ID: "1", Body: []byte("a")}, connector.Failure{At: start})
	claim, err := s.Claim(t.Context(), key)
	if err != nil {
		t.Fatal(err)
	}
	if err := claim.RemoveResent(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := sources(t, s, deadletter.Query{}); len(got) != 0 || !s.UnsavedSuccess(key).IsZero() {
		t.Errorf("%v remains, with a success at %v", got, s.UnsavedSuccess(key))
	}
}
