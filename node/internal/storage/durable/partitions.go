package durable

import (
	"context"
	"fmt"
	"strings"
	"time"

	"signalbox.internal/odb"
)

const (
	renewedKey   = "zz_renewed" // sorts after the entries of a partition
	renewEvery   = 7 * 24 * time.Hour
	renewalLease = "cursor-renewal"
)

// renewPartitions writes to each cursor channel/ID/PARTITION while channel/ID exists.
//
// [odb.Durable.PruneDurable] reads ID/PARTITION as the ID of a deleted definition, and so removes a
// partition 30 days after its last write. That rule cannot change, because replicas of all releases
// must apply the command alike.
func (s *Store) renewPartitions(ctx context.Context, now time.Time) error {
	due, err := s.duePartitions(ctx, now)
	if err != nil || len(due) == 0 {
		return err
	}
	fence, err := s.cfg.Leases.TakeLease(ctx, renewalLease, odb.NewID(), time.Minute)
	if err != nil {
		return err
	}
	defer s.cfg.Leases.ReleaseLease(ctx, fence) //nolint:errcheck // otherwise it expires
	renewal := []odb.CursorEntry{{Key: renewedKey, Value: []byte(now.Format(time.RFC3339))}}
	for _, name := range due {
		if err := s.WriteCursor(ctx, name, fence, renewal); err != nil {
			return fmt.Errorf("renew the cursor %s: %w", name, err)
		}
	}
	return nil
}

// duePartitions returns the partitions that have content and no recent renewal.
func (s *Store) duePartitions(ctx context.Context, now time.Time) (due []string, err error) {
	names, err := s.CursorNames(ctx)
	if err != nil {
		return nil, err
	}
	exists := map[string]bool{}
	for _, name := range names {
		exists[name] = true
	}
	for _, name := range names {
		parts := strings.SplitN(name, "/", 3)
		if len(parts) < 3 || parts[0] != "channel" || !exists["channel/"+parts[1]] {
			continue
		}
		if now.Sub(s.renewedAt(ctx, name)).Abs() < renewEvery {
			continue
		}
		first, err := callODB(s, "read cursor", func(d odb.Durable) ([]odb.CursorEntry, error) { return d.ReadCursor(ctx, name, "", 1) })
		if err != nil {
			return nil, err
		}
		if len(first) > 0 && first[0].Key != renewedKey {
			due = append(due, name)
		}
	}
	return due, nil
}

// renewedAt returns the time of a partition's last renewal, or zero if that is absent or unreadable.
func (s *Store) renewedAt(ctx context.Context, name string) time.Time {
	entries, err := s.ReadCursor(ctx, name, renewedKey[:len(renewedKey)-1], 1)
	if err != nil || len(entries) == 0 {
		return time.Time{}
	}
	at, _ := time.Parse(time.RFC3339, string(entries[0].Value))
	return at
}
