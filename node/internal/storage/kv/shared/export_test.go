package shared

import (
	"context"
	"time"
)

// SetMaxLag replaces the time after which a follower leaves the in-sync set. Call it before Run.
func (s *Shared) SetMaxLag(d time.Duration) { s.maxLag = d }

// Recorded returns the IDs of the in-sync set in the ODB, the holder's first.
func (s *Shared) Recorded(ctx context.Context) []string {
	l, err := s.cfg.Leases.ReadLease(ctx, "redis")
	if err != nil {
		return nil
	}
	r, _ := s.readInSyncRecord(ctx, l.Term) //nolint:errcheck // callers poll
	return r.Members
}
