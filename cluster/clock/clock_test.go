package clock_test

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/cluster/clock"
)

var wakeUp = time.Date(1970, 1, 1, 0, 0, 7, 0, time.UTC)

// box is a box whose clock can be set.
type box struct {
	folder string
	off    atomic.Int64 // of its clock
	grade  clock.Grade
	writes atomic.Int64
}

// set sets the clock of the box.
func (b *box) set(to time.Time) { b.off.Store(int64(time.Until(to))) }

func (b *box) open(t *testing.T) *clock.Clock {
	t.Helper()
	file := filepath.Join(b.folder, "clock.json")
	return clock.Open(clock.Config{
		System: func() time.Time { return time.Now().Round(0).Add(time.Duration(b.off.Load())) }, Grade: func() clock.Grade { return b.grade },
		Floor: clock.Floor{File: file, Folders: []string{b.folder}, Write: func(content []byte) {
			b.writes.Add(1)
			// The floor reads modification times, so they must not be today's.
			if err := errors.Join(os.WriteFile(file, content, 0o600), os.Chtimes(file, wakeUp, wakeUp)); err != nil {
				t.Error(err)
			}
		}},
		Log: slog.New(slog.DiscardHandler),
	})
}

// near reports whether two times are the same but for a little.
func near(a, b time.Time) bool { return a.Sub(b).Abs() < 3*time.Second }

// A box without a clock chip goes on from the last time that it has seen, until its clock
// is set.
func TestWakesUpIn1970(t *testing.T) {
	t.Parallel()
	b := &box{folder: t.TempDir(), grade: clock.Running}
	noon := clock.Built().Add(30 * 24 * time.Hour).Truncate(time.Second)
	testkit.Bubble(t, func(t *testing.T) {
		b.set(noon)
		b.open(t)
	})
	testkit.Bubble(t, func(t *testing.T) {
		b.set(wakeUp)
		c := b.open(t)
		go func() { _ = c.Run(t.Context()) }()
		time.Sleep(10 * time.Second)
		if now := c.Now(); now.Before(noon) || now.After(noon.Add(5*time.Minute)) {
			t.Errorf("a box that wakes up in 1970 has %s, want a little after %s", now, noon)
		}
		before := c.Now()
		time.Sleep(time.Hour)
		if !near(c.Now(), before.Add(time.Hour)) {
			t.Errorf("an hour after %s it is %s", before, c.Now())
		}
		if _, grade := c.Alone(); grade != clock.Lost || !strings.Contains(c.Problem(), "it shows 1970-01-01 01:00 UTC") {
			t.Errorf("it has the grade %d, and says %q", grade, c.Problem())
		}
		right := noon.Add(7 * 24 * time.Hour)
		b.set(right)
		if !near(c.Now(), right) {
			t.Errorf("once its clock is set to %s it is %s", right, c.Now())
		}
		time.Sleep(5 * time.Second)
		if _, grade := c.Alone(); grade != clock.Running || c.Problem() != "" {
			t.Errorf("then it has the grade %d, and says %q", grade, c.Problem())
		}
	})
}

// Whoever sets the clock of a box while the node runs is believed, also when it goes back.
func TestSetBack(t *testing.T) {
	t.Parallel()
	b := &box{folder: t.TempDir(), grade: clock.Running}
	ahead := clock.Built().Add(200 * 24 * time.Hour)
	right := ahead.Add(-100 * 24 * time.Hour)
	testkit.Bubble(t, func(t *testing.T) {
		b.set(ahead)
		c := b.open(t)
		go func() { _ = c.Run(t.Context()) }()
		time.Sleep(time.Minute)
		b.set(right)
		time.Sleep(5 * time.Second)
		if !near(c.Now(), right.Add(5*time.Second)) || c.Problem() != "" {
			t.Errorf("after the clock was set to %s it is %s: %s", right, c.Now(), c.Problem())
		}
	})
	testkit.Bubble(t, func(t *testing.T) { // and the floor has gone back, too
		b.set(wakeUp)
		if now := b.open(t).Now(); now.Sub(right).Abs() > 2*time.Minute {
			t.Errorf("the next start begins at %s, want about %s", now, right)
		}
	})
}

// A clock that is years past what the node remembers has to wait for others.
func TestDoubts(t *testing.T) {
	t.Parallel()
	b := &box{folder: t.TempDir(), grade: clock.Running}
	last := clock.Built().Add(24 * time.Hour)
	testkit.Bubble(t, func(t *testing.T) {
		b.set(last)
		b.open(t)
	})
	testkit.Bubble(t, func(t *testing.T) {
		much := last.Add(11 * 365 * 24 * time.Hour)
		b.set(much)
		c := b.open(t)
		go func() { _ = c.Run(t.Context()) }()
		if now, grade := c.Alone(); grade != clock.Lost || now.Sub(last) > time.Minute {
			t.Errorf("at first it believes %s, with the grade %d", now, grade)
		}
		time.Sleep(2 * time.Minute)
		if now := c.Now(); !near(now, much.Add(2*time.Minute)) {
			t.Errorf("when nobody says otherwise it is %s, want %s", now, much)
		}
	})
}

// Cards wear out by writing: the floor is written once a day, and files that are written
// more often tell the hour.
func TestFloor(t *testing.T) {
	t.Parallel()
	b := &box{folder: t.TempDir(), grade: clock.Running}
	start := clock.Built().Add(24 * time.Hour)
	testkit.Bubble(t, func(t *testing.T) {
		b.set(start)
		c := b.open(t)
		go func() { _ = c.Run(t.Context()) }()
		time.Sleep(3*24*time.Hour + 12*time.Hour)
		if n := b.writes.Load(); n != 4 {
			t.Errorf("in three days the floor was written %d times, want once at the start and once a day", n)
		}
	})
	var kept time.Time
	testkit.Bubble(t, func(t *testing.T) {
		b.set(wakeUp)
		kept = b.open(t).Now()
	})
	for name, tc := range map[string]struct{ file, want time.Duration }{
		"an hour newer":  {time.Hour, time.Hour},
		"years newer":    {9 * 365 * 24 * time.Hour, 0},
		"older than all": {-time.Hour, 0},
	} {
		path := filepath.Join(b.folder, "log")
		if err := os.WriteFile(path, nil, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(path, kept, kept.Add(tc.file)); err != nil {
			t.Fatal(err)
		}
		before, err := os.ReadFile(filepath.Join(b.folder, "clock.json"))
		if err != nil {
			t.Fatal(err)
		}
		testkit.Bubble(t, func(t *testing.T) {
			b.set(wakeUp)
			if now := b.open(t).Now(); now.Sub(kept.Add(tc.want)).Abs() > time.Minute {
				t.Errorf("with a file that is %s it begins at %s, want about %s", name, now, kept.Add(tc.want))
			}
		})
		if err := os.WriteFile(filepath.Join(b.folder, "clock.json"), before, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}
