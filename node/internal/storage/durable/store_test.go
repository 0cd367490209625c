package durable_test

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/storage/durable"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

const secret = "card 4111"

type fixture struct {
	*durable.Store
	db   *sqldb.DB
	ring *security.Keyring
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newRing(t *testing.T) *security.Keyring {
	t.Helper()
	ring, err := security.OpenKeyring(filepath.Join(t.TempDir(), "keys", "ring"))
	must(t, err)
	return ring
}

func message(body string, delay time.Duration) odb.Publication {
	return odb.Publication{Topic: "t", Queues: []odb.QueueLimit{{Queue: "q"}}, Delay: delay, Body: []byte(body)}
}

// filled returns a store with a number of messages, a delayed one, a dead letter and a cursor.
func filled(t *testing.T, messages int) fixture {
	t.Helper()
	ctx := t.Context()
	db, err := sqldb.Open(ctx, sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb"), Log: slog.New(slog.DiscardHandler)})
	must(t, err)
	t.Cleanup(func() { _ = db.Close() })
	f := fixture{db: db, ring: newRing(t)}
	f.Store = durable.New(durable.Config{ODB: durable.FixedODB{Store: db}, Ring: f.ring})
	_, err = f.Enqueue(ctx, append(slices.Repeat([]odb.Publication{message(secret, 0)}, messages), message(secret, time.Microsecond)))
	must(t, err)
	must(t, f.PutDeadLetter(ctx, odb.DeadLetter{ID: "d", Channel: "q", Summary: []byte(secret), Body: []byte(secret)}, odb.QueueLimit{}))
	fence, err := db.TakeLease(ctx, "l", "h", time.Hour)
	must(t, err)
	must(t, f.WriteCursor(ctx, "c", fence, []odb.CursorEntry{{Key: "k", Value: []byte(secret)}, {Key: "gone", Value: []byte("x")}, {Key: "gone"}}))
	return f
}

// readable checks that a store returns the plaintext of everything that filled stored.
func readable(t *testing.T, s *durable.Store, messages int) {
	t.Helper()
	queued, err1 := s.ReadQueue(t.Context(), odb.QueueQuery{Queue: "q", Limit: odb.MaxBatch})
	letter, err2 := s.DeadLetter(t.Context(), "d")
	letters, err3 := s.ListDeadLetters(t.Context(), odb.DeadLetterQuery{})
	entries, err4 := s.ReadCursor(t.Context(), "c", "", 10)
	if must(t, errors.Join(err1, err2, err3, err4)); len(queued) != messages || len(letters) != 1 || len(entries) != 1 {
		t.Fatalf("%d messages, %d dead letters, %d entries", len(queued), len(letters), len(entries))
	}
	for _, value := range [][]byte{queued[0].Body, queued[messages-1].Body, letter.Summary, letter.Body, letters[0].Summary, entries[0].Value} {
		if string(value) != secret {
			t.Errorf("read %q", value)
		}
	}
}

func TestEncryptedAtRest(t *testing.T) {
	t.Parallel()
	f := filled(t, 2)
	readable(t, f.Store, 2)
	var dump bytes.Buffer
	_, err := f.db.Dump(t.Context(), &dump, nil)
	if must(t, err); strings.Contains(dump.String(), secret) {
		t.Error("the database contains plaintext")
	}
	largest := strings.Repeat("x", odb.MaxQueuedBody)
	_, err = f.Enqueue(t.Context(), []odb.Publication{message(largest, 0)})
	must(t, err)
	if _, err = f.Enqueue(t.Context(), []odb.Publication{message(largest+"x", 0)}); odb.KindOf(err) != odb.Invalid {
		t.Errorf("an oversized body: %v", err)
	}
}

func TestReencrypt(t *testing.T) {
	t.Parallel()
	const messages = 600 // more than a page
	f, ctx := filled(t, messages), t.Context()
	old := f.ring.Primary()
	key, err := f.ring.Rotate()
	must(t, err)
	var progress durable.Reencryption
	calls := 0
	for ; !progress.Finished; calls++ {
		progress, err = f.Reencrypt(ctx, time.Nanosecond)
		must(t, err)
	}
	if progress.Values != messages+4 || progress.Unreadable != 0 || calls < 6 {
		t.Errorf("%+v after %d calls", progress, calls)
	}
	if byKey, _, err := f.KeyUsage(ctx); err != nil || len(byKey) != 1 || byKey[key] != messages+4 {
		t.Errorf("usage %v, %v", byKey, err)
	}
	must(t, f.ring.Forget(old))
	for n := 0; n == 0; {
		n, err = f.ReleaseDelayed(ctx, "q", 1)
		must(t, err)
	}
	readable(t, f.Store, messages+1)
	if again, err := f.Reencrypt(ctx, 0); err != nil || !again.Finished || again.Values != 0 {
		t.Errorf("a second pass: %+v, %v", again, err)
	}
}

func TestMissingKey(t *testing.T) {
	t.Parallel()
	f, ctx, ring := filled(t, 1), t.Context(), newRing(t)
	alone := durable.New(durable.Config{ODB: durable.FixedODB{Store: f.db}, Ring: ring})
	if _, err := alone.ReadQueue(ctx, odb.QueueQuery{Queue: "q"}); odb.KindOf(err) != odb.Unavailable || !strings.Contains(err.Error(), f.ring.Primary()) {
		t.Errorf("without the key: %v", err)
	}
	if progress, err := alone.Reencrypt(ctx, 0); err != nil || progress.Unreadable != 5 {
		t.Errorf("%+v, %v", progress, err)
	}
	var report odb.CheckReport
	if alone.Check(ctx, &report); report.Worst() != odb.FindingFault {
		t.Errorf("the check found %+v", report.Findings)
	}
	readable(t, durable.New(durable.Config{ODB: durable.FixedODB{Store: f.db}, Ring: ring, FetchKey: func(_ context.Context, id string) {
		_, err := ring.Adopt(f.ring.Text(), []string{id})
		must(t, err)
	}}), 1)
}

func TestCorruptMessageIsReported(t *testing.T) {
	t.Parallel()
	f, ctx := filled(t, 1), t.Context()
	stored, err := f.db.ReadQueue(ctx, odb.QueueQuery{Queue: "q"})
	must(t, err)
	var skipped int64
	for n := range stored[0].Body[1:] {
		_, err = f.db.Enqueue(ctx, []odb.Publication{message(string(stored[0].Body[:n+1]), 0)})
		must(t, err)
		hasKey := security.EncryptedBy(stored[0].Body[:n+1]) != ""
		if got, err := f.ReadQueue(ctx, odb.QueueQuery{Queue: "q", After: int64(n + 1)}); len(got) > 0 || (odb.KindOf(err) == odb.Unavailable) == hasKey {
			t.Errorf("the first %d bytes of a ciphertext: %v, %v", n+1, got, err)
		}
		if hasKey {
			skipped++
		}
	}
	_, err = f.Enqueue(ctx, []odb.Publication{message(secret, 0)})
	must(t, err)
	if got, err := f.ReadQueue(ctx, odb.QueueQuery{Queue: "q", After: int64(len(stored[0].Body)) - skipped, Limit: 5}); err != nil || len(got) != 1 {
		t.Errorf("after the corrupt messages: %v, %v", got, err)
	}
	if states, err := f.QueueStates(ctx); err != nil || states[0].Unreadable != skipped {
		t.Errorf("the states are %+v, %v; want %d unreadable", states, err, skipped)
	}
	readable(t, f.Store, 1)
}

func TestNodeThatMissedARotationAdoptsTheKey(t *testing.T) {
	t.Parallel()
	f, ctx := filled(t, 1), t.Context()
	on := func(ring *security.Keyring, fetch func(context.Context, string)) *durable.Store {
		return durable.New(durable.Config{ODB: durable.FixedODB{Store: f.db}, Ring: ring, Metadata: f.db, FetchKey: fetch})
	}
	stale, old := newRing(t), f.ring.Primary()
	_, err := stale.Adopt(f.ring.Text(), nil)
	must(t, errors.Join(err, stale.Promote(old)))
	key, err := f.ring.Rotate()
	must(t, err)
	_, err = f.Reencrypt(ctx, 0)
	must(t, errors.Join(err, on(f.ring, nil).Supersede(ctx, key, old), f.ring.Forget(old)))

	fence, err := f.db.TakeLease(ctx, "other", "h", time.Hour)
	must(t, err)
	write := func(s *durable.Store) []error {
		_, err := s.Enqueue(ctx, []odb.Publication{message(secret, 0)})
		return []error{
			err, s.PutDeadLetter(ctx, odb.DeadLetter{ID: "d", Channel: "q", Summary: []byte(secret), Body: []byte(secret)}, odb.QueueLimit{}),
			s.WriteCursor(ctx, "c", fence, []odb.CursorEntry{{Key: "k", Value: []byte(secret)}}),
		}
	}
	for i, err := range write(on(stale, nil)) {
		if odb.KindOf(err) != odb.Unavailable || !strings.Contains(err.Error(), key) {
			t.Errorf("write %d without the current key: %v", i, err)
		}
	}
	if err := on(stale, nil).Supersede(ctx, old, key); odb.KindOf(err) != odb.Conflict {
		t.Errorf("returning to the old key: %v", err)
	}
	must(t, errors.Join(write(on(stale, func(_ context.Context, id string) {
		_, err := stale.Adopt(f.ring.Text(), []string{id})
		must(t, err)
	}))...))
	readable(t, f.Store, 2)

	newer, err := f.ring.Rotate() // as a key replacement does, which leaves the mark unchanged
	if must(t, errors.Join(append(write(on(f.ring, nil)), err)...)); f.ring.Primary() != newer {
		t.Error("a newer key was reverted")
	}
}

func TestPurgeUnreadable(t *testing.T) {
	t.Parallel()
	f, ctx := filled(t, 1), t.Context()
	lost := durable.New(durable.Config{ODB: durable.FixedODB{Store: f.db}, Ring: newRing(t)})
	for _, s := range []odb.Queues{lost, f.Store, f.db} { // a lost key, a valid message, a corrupt one
		_, err := s.Enqueue(ctx, []odb.Publication{message(secret, 0)})
		must(t, err)
	}
	if _, err := f.ReadQueue(ctx, odb.QueueQuery{Queue: "q", After: 1}); !errors.Is(err, durable.ErrUnreadable) || !strings.Contains(err.Error(), "topics purge q --unreadable") {
		t.Errorf("the error is %v", err)
	}
	if n, err := f.PurgeUnreadable(ctx, "q"); n != 2 || err != nil {
		t.Errorf("purged %d, %v; want 2", n, err)
	}
	readable(t, f.Store, 2)
}
