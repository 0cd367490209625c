package durable

import (
	"context"
	"fmt"
	"strings"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

const (
	renewedKey = "zz_renewed" // sorts after the entries of a partition
	renewEvery = 7 * 24 * time.Hour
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
	lock := smallstate.Lock{Lease: smallstate.RenewalLease, Store: s.cfg.Leases, TTL: time.Minute}
	renewal := odb.CursorEntry{Key: renewedKey, Value: []byte(now.Format(time.RFC3339))}
	return smallstate.WithLock(ctx, lock, func(fence odb.Lease) error {
		for _, partition := range due {
			if err := partition.Write(ctx, s, fence, renewal); err != nil {
				return fmt.Errorf("renew the cursor %s: %w", partition.Name(), err)
			}
		}
		return nil
	})
}

// duePartitions returns the partitions that have content and no recent renewal.
func (s *Store) duePartitions(ctx context.Context, now time.Time) (due []smallstate.Cursor, err error) {
	ids, err := smallstate.ChannelPosition.Suffixes(ctx, s)
	if err != nil {
		return nil, err
	}
	exists := map[string]bool{}
	for _, id := range ids {
		exists[id] = true
	}
	for _, id := range ids {
		channel, _, isPartition := strings.Cut(id, "/")
		if !isPartition || !exists[channel] {
			continue
		}
		partition := smallstate.ChannelPosition.For(id)
		if now.Sub(s.renewedAt(ctx, partition)).Abs() < renewEvery {
			continue
		}
		first, err := callODB(s, "read cursor", func(d odb.Durable) ([]odb.CursorEntry, error) { return partition.Page(ctx, d, "", 1) })
		if err != nil {
			return nil, err
		}
		if len(first) > 0 && first[0].Key != renewedKey {
			due = append(due, partition)
		}
	}
	return due, nil
}

// renewedAt returns the time of a partition's last renewal, or zero if that is absent or unreadable.
func (s *Store) renewedAt(ctx context.Context, partition smallstate.Cursor) time.Time {
	value, err := partition.Get(ctx, s, renewedKey)
	if err != nil {
		return time.Time{}
	}
	at, _ := time.Parse(time.RFC3339, string(value))
	return at
}
