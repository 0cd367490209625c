package link

import (
	"context"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// wornStore is a server whose sessions are worth nothing until they are made anew.
type wornStore struct {
	odb.Store
	old       func(ctx context.Context) (int64, error) // what they tell
	anew      func(ctx context.Context) (int64, error) // what new ones tell
	left      atomic.Bool
	abandoned atomic.Bool
}

func (s *wornStore) Revision(ctx context.Context) (int64, error) {
	if s.left.Load() {
		return s.anew(ctx)
	}
	return s.old(ctx)
}
func (s *wornStore) Reconnect()   { s.left.Store(true) }
func (s *wornStore) Abandon()     { s.abandoned.Store(true) }
func (s *wornStore) Close() error { return nil }

func at(rev int64) func(context.Context) (int64, error) {
	return func(context.Context) (int64, error) { return rev, nil }
}

func silence(ctx context.Context) (int64, error) {
	<-ctx.Done()
	return 0, &odb.Error{Kind: odb.Unavailable, Err: ctx.Err()}
}

// What old sessions tell of the ODB is not believed before new ones say the same.
func TestLookAsksAgain(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		old, anew func(context.Context) (int64, error)
		served    int64
		told      int64
		rev       int64
		why       string
		abandoned bool
	}{
		"a replica that fell behind":    {old: at(3), anew: at(9), served: 9, rev: 9},
		"another node has seen more":    {old: at(3), anew: at(9), served: 3, told: 9, rev: 9},
		"another node says too much":    {old: at(3), anew: at(3), served: 3, told: 9, rev: 3},
		"a connection that was lost":    {old: silence, anew: at(9), served: 9, rev: 9},
		"an ODB that is older":          {old: at(3), anew: at(4), served: 9, rev: 4, why: "behind revision 9"},
		"a server that does not answer": {old: silence, anew: silence, served: 9, why: "does not respond", abandoned: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testkit.Bubble(t, func(t *testing.T) {
				s := &wornStore{old: tc.old, anew: tc.anew}
				l := New("postgres://u@h/d", slog.New(slog.DiscardHandler), func(context.Context, string) (odb.Store, error) { return s, nil })
				if err := l.Open(t.Context()); err != nil {
					t.Fatal(err)
				}
				l.Know(tc.served)
				if tc.told != 0 {
					l.Heard(tc.told)
				}
				start := time.Now()
				rev, err := l.Look(t.Context())
				if rev != tc.rev || (err == nil) != (tc.why == "") || err != nil && !strings.Contains(err.Error(), tc.why) {
					t.Errorf("revision %d, %v; want %d, %q", rev, err, tc.rev, tc.why)
				}
				if took := time.Since(start); took > 8*time.Second {
					t.Errorf("it took %s", took)
				}
				if s.abandoned.Load() != tc.abandoned {
					t.Errorf("abandoned: %v", s.abandoned.Load())
				}
			})
		})
	}
}
