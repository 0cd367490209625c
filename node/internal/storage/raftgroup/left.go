package raftgroup

import (
	"context"
	"errors"
	"slices"
	"time"
)

// lingers is how long a replica goes on when the ODB has moved away: the other members need a
// majority to hear of it. Who comes later asks the nodes.
const lingers = time.Minute

// linger keeps a replica that the node does not use any more, if the others may need it.
func (g *Group) linger(o *opened) bool {
	if !o.HasMoved(context.Background()) {
		return false
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.running {
		o.until = time.Now().Add(lingers)
		g.left = append(g.left, o)
	}
	return g.running
}

// letGo closes the replicas that the others do not need any more, at a time or all.
func (g *Group) letGo(now time.Time, all bool) error {
	g.mu.Lock()
	var over []*opened
	g.left = slices.DeleteFunc(g.left, func(o *opened) bool {
		ends := all || now.After(o.until)
		if ends {
			over = append(over, o)
		}
		return ends
	})
	g.mu.Unlock()
	var errs []error
	for _, o := range over {
		errs = append(errs, o.Store.Close())
	}
	return errors.Join(errs...)
}

// run notes whether there is somebody who lets replicas go.
func (g *Group) run(running bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.running = running
}

// named returns the replica of a group that answers others; nil: there is none.
func (g *Group) named(name string) *opened {
	g.mu.RLock()
	defer g.mu.RUnlock()
	for _, o := range append([]*opened{g.store}, g.left...) {
		if o != nil && o.name == name {
			return o
		}
	}
	return nil
}
