// Package purge records when the backlogs of channels were purged, so that the message log can resolve the
// messages that were waiting for a retry. It does not delete messages.
package purge

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

// maxPurges is how many purges of one backlog are retained. An attempt before all of them is attributed to the
// oldest that remains.
const maxPurges = 50

const leaseTTL = 10 * time.Second

// Purge is the deletion of a channel's whole backlog.
type Purge struct {
	At time.Time `json:"at"` // when it ended, by the cluster's clock
	By string    `json:"by"` // the account
}

// Store reads and writes the purges of all channels. Cursors must encrypt its values.
type Store struct {
	Cursors odb.Cursors
	Leases  odb.Leases
}

// recordOf derives the key from the ID, because a key allows fewer characters.
func recordOf(channelID string) smallstate.Record[[]Purge] {
	sum := sha256.Sum256([]byte(channelID))
	return smallstate.Record[[]Purge]{Cursor: smallstate.Purges, Key: hex.EncodeToString(sum[:16])}
}

// Add records a purge of the channel with an ID.
func (s Store) Add(ctx context.Context, channelID string, p Purge) error {
	lock := smallstate.Lock{Lease: smallstate.PurgesLease, Store: s.Leases, TTL: leaseTTL, MaxWait: 2 * leaseTTL, Retry: smallstate.RetryEvery(50 * time.Millisecond)}
	return recordOf(channelID).Update(ctx, s.Cursors, lock, func(all []Purge) []Purge {
		all = append(all, p)
		return all[max(0, len(all)-maxPurges):]
	})
}

// List returns the latest purges of the channel with an ID, the oldest first.
func (s Store) List(ctx context.Context, channelID string) ([]Purge, error) {
	return recordOf(channelID).Load(ctx, s.Cursors)
}
