package embedded

import (
	"context"
	"time"
)

const (
	sweepInterval = time.Second // how often expired keys are removed
	sweepBatch    = 1000        // expired keys removed from a shard in one step
	// replicaExpiryLag is how many milliseconds a replica retains a key after it has expired by the
	// primary's clock, so that writes in flight from the primary still find the key.
	replicaExpiryLag = 1000
	// minDeletedToCompact is the number of deleted keys below which a shard is never compacted.
	minDeletedToCompact = 10_000
	// clockCheckWait limits the effect of [Config.ClockUnchecked].
	clockCheckWait = 30 * time.Second
)

// sweep periodically removes expired keys and compacts the shards, until ctx ends.
func (d *Data) sweep(ctx context.Context) error {
	tick := time.NewTicker(sweepInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		d.followClock()
		d.sweepNow(ctx)
		for _, s := range d.currentShards() {
			if err := s.compact(); err != nil {
				return err
			}
		}
	}
}

// sweepNow removes the expired keys of all shards once. A replica uses the primary's clock.
func (d *Data) sweepNow(ctx context.Context) {
	if d.cfg.ClockUnchecked != nil && time.Since(d.opened) < clockCheckWait && d.cfg.ClockUnchecked() {
		return
	}
	nowMS := d.now()
	if primaryTime := d.primaryTime.Load(); primaryTime != 0 {
		nowMS = primaryTime - replicaExpiryLag
	}
	for _, s := range d.currentShards() {
		for ctx.Err() == nil && s.sweep(nowMS, sweepBatch) { //nolint:revive // the condition does the work
		}
	}
}

// sweep removes up to limit keys that have expired by nowMS (Unix ms), and reports whether more remain.
func (s *shard) sweep(nowMS int64, limit int) (more bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for ; len(s.expiry) > 0 && s.expiry[0].expiresAt <= nowMS; limit-- {
		if limit == 0 {
			return true
		}
		s.remove(s.expiry[0])
	}
	return false
}

// compact frees the metadata that miniredis retains for deleted keys, by copying the live keys to a
// new miniredis instance. It does nothing while there are fewer deleted keys than live keys or than
// minDeletedToCompact.
func (s *shard) compact() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.deleted < max(minDeletedToCompact, s.byKey.Len()) {
		return nil
	}
	db := s.db
	if err := s.reset(); err != nil {
		return err
	}
	s.byKey.Ascend(func(e *entry) bool {
		for _, command := range dumpValue(db, e.key) {
			s.dispatch(command...)
		}
		return true
	})
	return nil
}
