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
func (d *Data) Confirmed(number int64) bool {
	d.followersMu.Lock()
	defer d.followersMu.Unlock()
	return len(d.ackedNodes(d.required, number)) == len(d.required)
}

// WaitConfirmed waits until every required node has acknowledged the writes up to the given
// sequence number. It returns false if ctx ends first.
func (d *Data) WaitConfirmed(ctx context.Context, number int64) bool {
	return d.waitUntil(ctx, func() bool { return len(d.ackedNodes(d.required, number)) == len(d.required) })
}

// WaitForAcks waits until the given nodes have acknowledged every write so far, or until ctx ends.
// It returns the nodes that are up to date.
func (d *Data) WaitForAcks(ctx context.Context, nodes []string) (current []string) {
	number := d.written.Load()
	d.waitUntil(ctx, func() bool {
		current = d.ackedNodes(nodes, number)
		return len(current) == len(nodes)
	})
	return current
}

// Followers returns the sorted IDs of the connected nodes that persist their replica and have
// acknowledged the writes up to the given sequence number.
func (d *Data) Followers(number int64) []string {
	d.followersMu.Lock()
	defer d.followersMu.Unlock()
	var nodes []string
	for _, f := range d.followers {
		if f.acked >= number {
			nodes = append(nodes, f.node)
		}
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// WaitForFollowers waits until all connected followers have acknowledged every write, or until ctx
// ends. It returns the number of followers that are up to date. The caller must prevent writes
// during the call.
func (d *Data) WaitForFollowers(ctx context.Context) (current int) {
	d.waitUntil(ctx, func() bool {
		current = 0
		for _, f := range d.followers {
			if f.acked >= d.written.Load() {
				current++
			}
		}
		return current == len(d.followers)
	})
	return current
}

// ackedNodes filters nodes to those that have acknowledged the writes up to the given sequence
// number. The caller holds d.followersMu.
func (d *Data) ackedNodes(nodes []string, number int64) (current []string) {
	for _, node := range nodes {
		if acked, known := d.acknowledged[node]; known && acked >= number {
			current = append(current, node)
		}
	}
	return current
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
