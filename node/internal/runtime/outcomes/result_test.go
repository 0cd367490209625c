package outcomes

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

const pinResult = `"` + pin + `"`

// completeOnce stores a result as ctx.once does, in a call that then fails and so retains a copy.
func completeOnce(t *testing.T, s *Store, db *sqldb.DB, key, result string) {
	t.Helper()
	ctx, tracker := t.Context(), s.Track(delivery()).(*Tracker)
	o, err := db.BeginOnce(ctx, key, Holder("n", delivery()), time.Minute, false)
	mustSucceed(t, err)
	o.Answer = []byte(result)
	o, err = tracker.Completion(ctx, o)
	mustSucceed(t, err)
	mustSucceed(t, db.EndOnce(ctx, o, time.Hour))
	tracker.Used(key, []byte(result))
	tracker.End(ctx, true)
}

// wantResult checks what another call gets for a key, and what a redelivery gets.
func wantResult(t *testing.T, s *Store, key, want string) {
	t.Helper()
	ctx, tracker := t.Context(), s.Track(delivery()).(*Tracker)
	o, err := s.get(ctx, key)
	mustSucceed(t, err)
	if got, err := tracker.Result(ctx, o); string(got) != want {
		t.Errorf("the result of %s is %.50s, want %.50s: %v", key, got, want, err)
	}
	if got, _, err := tracker.Retained(ctx, key); string(got) != want {
		t.Errorf("the copy of %s is %.50s, want %.50s: %v", key, got, want, err)
	}
}

func hasPlainResult(t *testing.T, s *Store) bool {
	t.Helper()
	text := storedText(t, s)
	return strings.Contains(text, pin) || strings.Contains(text, base64.StdEncoding.EncodeToString([]byte(pinResult)))
}

func TestResultsAreEncrypted(t *testing.T) {
	db := openODB(t)
	s := newStore(db, t.TempDir())
	for key, result := range map[string]string{
		"pin":      pinResult,
		"null":     "null",
		"envelope": `{"$encrypted_result":"AAAA"}`,
		"largest":  `"` + strings.Repeat("x", odb.MaxOnceAnswer-2) + `"`,
	} {
		completeOnce(t, s, db, key, result)
		wantResult(t, s, key, result)
	}
	_, err := s.Settle(t.Context(), outcomeapi.OnceDecision{Key: "null", Result: []byte(pinResult), Force: true})
	mustSucceed(t, err)
	wantResult(t, s, "null", pinResult)
	if hasPlainResult(t, s) {
		t.Error("a result is stored in plaintext")
	}
}

func TestResultsFollowTheKeys(t *testing.T) {
	db, ctx := openODB(t), t.Context()
	s := newStore(db, t.TempDir())
	ring, store := useNewRing(t, s, db)
	s.cfg.RequireUpgraded = func(context.Context, string) error { return odb.Errorf(odb.Invalid, "", "", "a member is older") }
	const keys = pageSize + 1
	for i := range keys {
		completeOnce(t, s, db, fmt.Sprint("k", i), pinResult)
	}
	if o, err := s.get(ctx, "k0"); string(o.Answer) != pinResult {
		t.Fatalf("an older member would return %s: %v", o.Answer, err)
	}
	s.cfg.RequireUpgraded = func(context.Context, string) error { return nil }
	for range 2 { // the first rotation encrypts them
		old := ring.Primary()
		_, err := ring.Rotate()
		mustSucceed(t, err)
		if r, err := store.Reencrypt(ctx, 0); r.Values != 2*keys || r.Unreadable != 0 {
			t.Fatalf("re-encrypted %+v, want %d values: %v", r, 2*keys, err)
		}
		if byKey, _, err := store.KeyUsage(ctx); byKey[ring.Primary()] != 2*keys {
			t.Errorf("the keys are used by %v: %v", byKey, err)
		}
		mustSucceed(t, ring.Forget(old))
		if hasPlainResult(t, s) {
			t.Error("a result is stored in plaintext")
		}
		for i := range keys {
			wantResult(t, s, fmt.Sprint("k", i), pinResult)
		}
	}
}

func TestResultWithoutItsKeyIsRetained(t *testing.T) {
	db, ctx := openODB(t), t.Context()
	writer, s := newStore(db, t.TempDir()), newStore(db, t.TempDir())
	useNewRing(t, writer, db)
	completeOnce(t, writer, db, "k", pinResult)
	if _, _, err := s.Track(delivery()).(*Tracker).Retained(ctx, "k"); !errors.Is(err, ErrUnreadableResult) {
		t.Errorf("got %v, want %v", err, ErrUnreadableResult)
	}
	if changed, unreadable, err := s.Reencrypt(ctx); changed != 0 || unreadable != 2 || err != nil {
		t.Errorf("changed %d records and found %d unreadable ones: %v", changed, unreadable, err)
	}
	if _, err := s.Release(ctx, outcomeapi.OnceDecision{Key: "k"}); odb.KindOf(err) != odb.Conflict {
		t.Errorf("releasing it without force returned %v", err)
	}
	wantResult(t, writer, "k", pinResult)
}
