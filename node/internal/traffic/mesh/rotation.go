package mesh

import (
	"context"
	"net/http"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/lb"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
)

const (
	// hearing is how long a node that starts waits to hear whether others are ahead of it.
	hearing = 2 * time.Second
	// believed is how long the word of a node that it stops holds; checks tell it by then.
	believed = 2 * time.Second
	// leaving is how long a node that stops waits for the others to hear of it.
	leaving = time.Second
)

// Enter lets the node take requests, unless it is given something else to do. It is called
// when the first configuration is in force, and returns when the node is in rotation, or
// could not be for a while because it runs an older configuration than others: then it
// enters as soon as it is level. A change that comes later does not take it out.
func (m *Mesh) Enter(ctx context.Context) {
	begun := time.Now()
	m.mu.Lock()
	m.begun = begun
	m.mu.Unlock()
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for m.Follow(); !m.hasEntered() && time.Since(begun) < hearing; m.Follow() {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

func (m *Mesh) hasEntered() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.entered
}

// enters reports whether the node may take requests. The caller holds mu.
func (m *Mesh) enters(views []member.View) bool {
	if m.entered || m.begun.IsZero() {
		return m.entered
	}
	m.entered = m.isLevel(views)
	return m.entered
}

// isLevel reports whether no node that works is ahead of this one. What the ODB has just
// said is not behind anybody; without it the others have to be heard first.
func (m *Mesh) isLevel(views []member.View) bool {
	own, fresh := m.cfg.Revision()
	heard := true
	for _, v := range views {
		if v.Local {
			continue
		}
		if v.State == cluster.Up && v.Meta.Ready && v.Meta.Revision > own {
			return false
		}
		heard = heard && v.State != cluster.Unknown
	}
	return fresh || heard || time.Since(m.begun) >= hearing
}

// Leave takes the node out of rotation for good, and tells the others.
func (m *Mesh) Leave(ctx context.Context) {
	m.mu.Lock()
	m.left = true
	if local := m.cfg.Balancer.Local(); local.State() == lb.Up {
		local.SetState(lb.Draining)
	}
	m.mu.Unlock()
	m.Tell(ctx)
}

// Tell has the other nodes hear that this one stops answering them. It returns when they
// send it nothing more, or do not say so in time.
func (m *Mesh) Tell(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, leaving)
	defer cancel()
	own := func(context.Context) (struct{}, error) { return struct{}{}, nil }
	peer.Each(ctx, m.cfg.Nodes, own, func(ctx context.Context, v member.View) (struct{}, error) {
		if v.State != cluster.Up || v.Gossips && !v.Meta.Hops {
			return struct{}{}, nil
		}
		err := m.cfg.Nodes.Ask(ctx, v, "/leaves", leaver{m.cfg.ID}, nil)
		if err != nil {
			m.log.DebugContext(ctx, "cannot notify peer of shutdown; it will detect it automatically", "name", v.Name, "error", err)
		}
		return struct{}{}, err
	})
}

// leaver is a node that stops.
type leaver struct {
	ID string `json:"id"`
}

// Handle has this node hear from others that they stop.
func (m *Mesh) Handle(mux *http.ServeMux) {
	mux.HandleFunc("POST /leaves", peer.Take(m.hear))
}

// hear takes another node out of rotation, and returns when no request is on its way there.
func (m *Mesh) hear(ctx context.Context, who leaver) (struct{}, error) {
	m.mu.Lock()
	m.stopping[who.ID] = time.Now()
	m.mu.Unlock()
	m.Follow()
	tick := time.NewTicker(2 * time.Millisecond)
	defer tick.Stop()
	for m.cfg.Balancer.Sends(who.ID) {
		select {
		case <-ctx.Done():
			return struct{}{}, ctx.Err()
		case <-tick.C:
		}
	}
	return struct{}{}, nil
}

// stops reports whether a node has just said that it stops. The caller holds mu.
func (m *Mesh) stops(id string) bool {
	if time.Since(m.stopping[id]) < believed {
		return true
	}
	delete(m.stopping, id)
	return false
}
