package raftgroup

import (
	"context"
	"errors"
	"slices"
	"time"
)

// retiredCloseDelay is how long a replica stays open after the ODB has moved to another store,
// because the other members need a quorum to learn of the move. Nodes that return later ask their
// peers.
const retiredCloseDelay = time.Minute

// retireIfMoved postpones closing a replica by retiredCloseDelay if the ODB has moved to another store,
// because other members may still need the replica. This requires [Group.Run] to be active. If retireIfMoved
// returns false, the caller must close the replica.
func (g *Group) retireIfMoved(o *openReplica) bool {
	if !o.HasMoved(context.Background()) {
		return false
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.running {
		o.closeAt = time.Now().Add(retiredCloseDelay)
		g.retired = append(g.retired, o)
	}
	return g.running
}

// closeRetired closes the retired replicas whose delay has elapsed at now, or every retired replica
// if all is set.
func (g *Group) closeRetired(now time.Time, all bool) error {
	g.mu.Lock()
	var expired []*openReplica
	g.retired = slices.DeleteFunc(g.retired, func(o *openReplica) bool {
		due := all || now.After(o.closeAt)
		if due {
			expired = append(expired, o)
		}
		return due
	})
	g.mu.Unlock()
	var errs []error
	for _, o := range expired {
		errs = append(errs, o.Store.Close())
	}
	return errors.Join(errs...)
}

// setRunning records whether Run is active. Replicas are retired only while Run is active, because
// Run closes them later.
func (g *Group) setRunning(running bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.running = running
}

// replicaOf returns the current or retired replica of a group, or nil if there is none.
func (g *Group) replicaOf(group string) *openReplica {
	g.mu.RLock()
	defer g.mu.RUnlock()
	for _, o := range append([]*openReplica{g.current}, g.retired...) {
		if o != nil && o.name == group {
			return o
		}
	}
	return nil
}
