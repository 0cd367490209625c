// Package pause stores a cluster's [odb.Pause] and each [odb.ChannelControl]. It does not enforce
// them: the reconciler attaches them to each snapshot, and the affected components check them there.
package pause

import (
	"context"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

const (
	entryKey = "state"
	leaseTTL = 10 * time.Second
)

var pauseRecord = smallstate.Record[*odb.Pause]{Cursor: smallstate.ClusterPause, Key: entryKey, Title: "whether the cluster is paused"}

// FloatingAddress is the ID and name of the floating address, which has no definition.
const FloatingAddress = "floating-address"

// Store reads and changes the pause. Cursors must encrypt its values.
type Store struct {
	Cursors odb.Cursors
	Leases  odb.Leases
}

// Read returns the pause, or nil if the cluster was never paused.
func (s Store) Read(ctx context.Context) (*odb.Pause, error) { return pauseRecord.Load(ctx, s.Cursors) }

// Resume resumes the items with the given IDs. Repeating it has no effect.
func (s Store) Resume(ctx context.Context, now time.Time, ids ...string) error {
	return s.change(ctx, func(p *odb.Pause) {
		if p.Resumed == nil {
			p.Resumed = map[string]time.Time{}
		}
		for _, id := range ids {
			if p.Holds(id) {
				p.Resumed[id] = now.UTC()
			}
		}
	})
}

// End resumes everything. The record remains, because its times decide which job runs are skipped.
func (s Store) End(ctx context.Context, now time.Time) error {
	return s.change(ctx, func(p *odb.Pause) { p.Ended = now.UTC() })
}

func (s Store) change(ctx context.Context, edit func(*odb.Pause)) error {
	return smallstate.WithLock(ctx, s.lock(), func(fence odb.Lease) error {
		p, err := s.Read(ctx)
		if !p.Active() {
			return err
		}
		edit(p)
		return pauseRecord.Save(ctx, s.Cursors, fence, p)
	})
}

func (s Store) lock() smallstate.Lock {
	return smallstate.Lock{Lease: smallstate.PauseLease, Store: s.Leases, TTL: leaseTTL, Retry: smallstate.RetryEvery(50 * time.Millisecond)}
}
