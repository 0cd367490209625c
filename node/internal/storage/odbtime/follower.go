// Package odbtime makes a SQLite or replicated ODB follow the cluster's clock. It does not decide which time
// is correct.
package odbtime

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	interval = 500 * time.Millisecond
	// retryInterval applies after a step has failed, which can take long and blocks other writes.
	retryInterval = 5 * time.Second
	// reportFor is how long a correction of future times is reported.
	reportFor = time.Hour
)

// Store is the node's link to the ODB.
type Store interface {
	FollowClock(ctx context.Context, reliable bool) (time.Duration, error)
}

// Follower is the worker that steps the ODB's time. All exported fields are required.
type Follower struct {
	Store    Store
	Reliable func() bool // reports whether the cluster's time comes from a running clock
	Log      *slog.Logger

	failure, correction atomic.Pointer[report]
}

type report struct {
	at   time.Time
	text string
}

// Run follows the clock until ctx ends.
func (f *Follower) Run(ctx context.Context) error {
	for wait := time.Duration(0); backoff.Sleep(ctx, wait); {
		wait = f.follow(ctx)
	}
	return nil
}

// follow makes a step if one is needed, and returns the delay until the next check.
func (f *Follower) follow(ctx context.Context) time.Duration {
	by, err := f.Store.FollowClock(ctx, f.Reliable())
	size := by.Abs().Round(time.Second)
	switch {
	case by == 0: // the link reports an unavailable ODB
	case err != nil:
		side := "behind the cluster's clock"
		if by < 0 {
			side = "in the future, which can stall delayed messages and expiry"
		}
		f.failure.Store(&report{time.Now(), fmt.Sprintf("the ODB's time is %s %s. It cannot be corrected yet: %v", size, side, err)})
		return retryInterval
	case by < 0:
		f.Log.WarnContext(ctx, "ODB time was set back, together with its deadlines", "component", "clock", "by", size.String())
		f.correction.Store(&report{time.Now(), fmt.Sprintf("the ODB had times up to %s in the future, and was set back. "+
			"History, the audit log and tokens retain those times; check the hosts' clocks", size)})
	default:
		f.Log.InfoContext(ctx, "ODB time was set forward, together with its deadlines", "component", "clock", "by", size.String())
		f.correction.Store(nil)
	}
	f.failure.Store(nil)
	return interval
}

// Problems reports an ODB time that cannot be corrected, or that was recently set back.
func (f *Follower) Problems() []odb.Problem {
	for _, r := range []*report{f.failure.Load(), f.correction.Load()} {
		if r != nil && time.Since(r.at) < reportFor {
			return []odb.Problem{{Kind: "clock", Name: "ODB", Reason: r.text}}
		}
	}
	return nil
}
