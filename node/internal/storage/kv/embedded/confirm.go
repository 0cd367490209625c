package embedded

import (
	"context"
	"slices"
)

// SetRequiredNodes sets the nodes that must acknowledge a write before it is confirmed. The change
// also affects calls of [Data.WaitConfirmed] that are already waiting.
func (d *Data) SetRequiredNodes(nodes []string) {
	d.updateFollowers(func(all []*follower) []*follower {
		d.required = slices.Clone(nodes)
		return all
	})
}

// RequiredNodes returns the nodes that must acknowledge a write; see [Data.SetRequiredNodes].
func (d *Data) RequiredNodes() []string {
	d.followersMu.Lock()
	defer d.followersMu.Unlock()
	return slices.Clone(d.required)
}

// Confirmed reports whether every required node has acknowledged the writes up to the given sequence
// number.
func (d *Data) Confirmed(seq int64) bool {
	d.followersMu.Lock()
	defer d.followersMu.Unlock()
	return len(d.ackedNodes(d.required, seq)) == len(d.required)
}

// WaitConfirmed waits until every node set with [Data.SetRequiredNodes] has acknowledged the writes up to the
// given sequence number. It returns false if ctx ends first.
func (d *Data) WaitConfirmed(ctx context.Context, seq int64) bool {
	return d.waitUntil(ctx, func() bool { return len(d.ackedNodes(d.required, seq)) == len(d.required) })
}

// WaitForAcks waits until the given nodes have acknowledged every write so far, or until ctx ends.
// It returns the nodes that are up to date.
func (d *Data) WaitForAcks(ctx context.Context, nodes []string) (upToDate []string) {
	seq := d.lastSeq.Load()
	d.waitUntil(ctx, func() bool {
		upToDate = d.ackedNodes(nodes, seq)
		return len(upToDate) == len(nodes)
	})
	return upToDate
}

// Followers returns the sorted IDs of the connected nodes that persist their replica and have
// acknowledged the writes up to the given sequence number.
func (d *Data) Followers(seq int64) []string {
	d.followersMu.Lock()
	defer d.followersMu.Unlock()
	var nodes []string
	for _, f := range d.followers {
		if f.acked >= seq {
			nodes = append(nodes, f.node)
		}
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// WaitForFollowers waits until all connected followers have acknowledged every write, or until ctx
// ends. It returns the number of followers that are up to date. The caller must prevent writes
// during the call.
func (d *Data) WaitForFollowers(ctx context.Context) (upToDate int) {
	d.waitUntil(ctx, func() bool {
		upToDate = 0
		for _, f := range d.followers {
			if f.acked >= d.lastSeq.Load() {
				upToDate++
			}
		}
		return upToDate == len(d.followers)
	})
	return upToDate
}

// ackedNodes filters nodes to those that have acknowledged the writes up to the given sequence
// number. The caller holds d.followersMu.
func (d *Data) ackedNodes(nodes []string, seq int64) (upToDate []string) {
	for _, node := range nodes {
		if acked, known := d.acknowledged[node]; known && acked >= seq {
			upToDate = append(upToDate, node)
		}
	}
	return upToDate
}

// waitUntil blocks until done returns true or ctx ends, and returns the last result of done. It
// calls done with d.followersMu held, initially and after each change of the followers.
func (d *Data) waitUntil(ctx context.Context, done func() bool) bool {
	for {
		d.followersMu.Lock()
		ok, changed := done(), d.followersChanged
		d.followersMu.Unlock()
		if ok || ctx.Err() != nil {
			return ok
		}
		select {
		case <-ctx.Done():
		case <-changed:
		}
	}
}
