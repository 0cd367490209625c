package reconcile_test

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/storage/reconcile"
	"signalbox.internal/odb"
)

// source is a fake ODB.
type source struct {
	mu       sync.Mutex
	revision int64
	outage   error
	reads    int
}

func (s *source) set(revision int64, outage error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.revision, s.outage = revision, outage
}

func (s *source) Look(context.Context) (int64, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.revision, s.outage
}

func (s *source) Read(context.Context) (*odb.Snapshot, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reads++
	return odb.NewSnapshot(s.revision, nil)
}

func (s *source) Level(int64) error { return nil }
func (s *source) Know(int64)        {}
func (s *source) Heard(int64)       {}
func (s *source) Health() (time.Time, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return time.Time{}, s.outage
}

// fakeManager applies each snapshot, unless it is set to fail.
type fakeManager struct {
	mu      sync.Mutex
	failure string
	applied []int64
}

func (p *fakeManager) Apply(_ context.Context, snap *odb.Snapshot) []odb.Problem {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.applied = append(p.applied, snap.Revision())
	if p.failure != "" {
		return []odb.Problem{{Kind: "channel", Name: "orders", Reason: p.failure}}
	}
	return nil
}

func (p *fakeManager) fix() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.failure = ""
}

func (p *fakeManager) applyCount() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.applied)
}

func start(t *testing.T, s *source, managers ...reconcile.Manager) *reconcile.Reconciler {
	t.Helper()
	r, err := reconcile.New(reconcile.Config{ODB: s, Managers: managers, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	go func() { _ = r.Run(t.Context()) }()
	return r
}

// A change is applied immediately for its writer. A failed Apply is retried until it succeeds, and
// then no more.
func TestFollows(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		s, good, bad := &source{revision: 1}, &fakeManager{}, &fakeManager{failure: "the port is in use"}
		r := start(t, s, bad, good)
		time.Sleep(1500 * time.Millisecond)
		s.set(2, nil)
		began := time.Now()
		if err := r.Changed(t.Context(), 2); err != nil || time.Since(began) > 0 {
			t.Errorf("revision 2 is in force after %s: %v", time.Since(began), err)
		}
		if got := r.Problems(); len(got) != 1 || got[0].Reason != "the port is in use" {
			t.Errorf("problems: %v", got)
		}
		bad.fix()
		time.Sleep(1500 * time.Millisecond)
		if got := r.Problems(); len(got) != 0 {
			t.Errorf("problems after it was mended: %v", got)
		}
		before := good.applyCount()
		time.Sleep(time.Minute)
		if got := good.applyCount(); got != before || s.reads != 2 {
			t.Errorf("nothing changed, yet it was applied %d times more; it was read %d times", got-before, s.reads)
		}
	})
}

// During an ODB outage the last configuration stays active, no caller waits for a new one, and
// failed definitions are still retried.
func TestOutage(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		s, p := &source{revision: 7}, &fakeManager{failure: "no package"}
		r := start(t, s, p)
		time.Sleep(1500 * time.Millisecond)
		outage := &odb.Error{Kind: odb.Unavailable, Err: errors.New("connection refused")}
		s.set(7, outage)
		if err := r.Changed(t.Context(), 8); !errors.Is(err, outage) {
			t.Errorf("waiting for a revision of an ODB that is away: %v", err)
		}
		p.fix()
		time.Sleep(1500 * time.Millisecond)
		if rev, problems := r.Snapshot().Revision(), r.Problems(); rev != 7 || len(problems) != 0 {
			t.Errorf("revision %d is in force, problems %v", rev, problems)
		}
		if _, err := r.Health(); !errors.Is(err, outage) {
			t.Errorf("health: %v", err)
		}
		s.set(8, nil)
		time.Sleep(1500 * time.Millisecond)
		if _, err := r.Health(); err != nil || r.Snapshot().Revision() != 8 {
			t.Errorf("when it is back: revision %d, %v", r.Snapshot().Revision(), err)
		}
	})
}
