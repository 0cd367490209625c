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
	// startupWait is how long a starting node waits to learn whether others have a newer
	// revision.
	startupWait = 2 * time.Second
	// leaveNoticeTTL is how long another node is treated as stopping after it has announced its shutdown. By then,
	// health checks have detected the shutdown.
	leaveNoticeTTL = 2 * time.Second
	// leaveTimeout is how long a stopping node waits for the others to confirm its notice.
	leaveTimeout = time.Second
)

// EnterRotation makes this node a backend that the balancer sends requests to, unless an
// administrator has drained it or put it into maintenance. It is called once the first
// configuration is active. If other nodes have a newer configuration revision, EnterRotation
// returns after startupWait, and this node enters the rotation as soon as it has caught up. Later
// revisions do not take the node out again.
func (m *Mesh) EnterRotation(ctx context.Context) {
	started := time.Now()
	m.mu.Lock()
	m.enterStarted = started
	m.mu.Unlock()
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for m.UpdateBackends(); !m.hasEnteredRotation() && time.Since(started) < startupWait; m.UpdateBackends() {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

func (m *Mesh) hasEnteredRotation() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.entered
}

// tryEnterRotation sets m.entered, which lets the balancer send requests to this node, once
// [Mesh.EnterRotation] has been called and the node's configuration is up to date. It returns m.entered. The
// caller holds mu.
func (m *Mesh) tryEnterRotation(views []member.View) bool {
	if m.entered || m.enterStarted.IsZero() {
		return m.entered
	}
	m.entered = m.isInSync(views)
	return m.entered
}

// isInSync reports whether this node's configuration is up to date, meaning that no ready node has
// a newer revision. Unless the revision comes directly from the ODB, it also requires that the
// state of every other node is known or that startupWait has elapsed.
func (m *Mesh) isInSync(views []member.View) bool {
	own, fromODB := m.cfg.Revision()
	allKnown := true
	for _, v := range views {
		if v.Local {
			continue
		}
		if v.State == cluster.Up && v.Meta.Ready && v.Meta.Revision > own {
			return false
		}
		allKnown = allKnown && v.State != cluster.Unknown
	}
	return fromODB || allKnown || time.Since(m.enterStarted) >= startupWait
}

// Leave takes the node out of rotation permanently, and notifies the other nodes.
func (m *Mesh) Leave(ctx context.Context) {
	m.mu.Lock()
	m.left = true
	local := m.cfg.Balancer.Local()
	state := local.State()
	if state == lb.Up {
		state = lb.Draining
	}
	local.SetState(state) // also keeps a node that has yielded from resuming
	m.mu.Unlock()
	m.AnnounceLeave(ctx)
}

// AnnounceLeave notifies the other nodes that this node stops accepting forwarded requests. It
// returns when they have stopped forwarding, or after leaveTimeout.
func (m *Mesh) AnnounceLeave(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, leaveTimeout)
	defer cancel()
	own := func(context.Context) (struct{}, error) { return struct{}{}, nil }
	peer.Each(ctx, m.cfg.Nodes, own, func(ctx context.Context, v member.View) (struct{}, error) {
		if v.State != cluster.Up {
			return struct{}{}, nil
		}
		err := m.cfg.Nodes.Ask(ctx, v, "/leaves", leaveNotice{m.cfg.ID}, nil)
		if err != nil {
			m.log.DebugContext(ctx, "cannot notify peer of shutdown; it will detect it automatically", "name", v.Name, "error", err)
		}
		return struct{}{}, err
	})
}

// leaveNotice announces that a node is stopping.
type leaveNotice struct {
	ID string `json:"id"`
}

// Handle registers the route for the shutdown notices of other nodes.
func (m *Mesh) Handle(mux *http.ServeMux) {
	mux.HandleFunc("POST /leaves", peer.Take(m.handleLeave))
}

// handleLeave handles another node's shutdown notice: it takes that node out of rotation, and
// returns when no request to that node is in flight.
func (m *Mesh) handleLeave(ctx context.Context, notice leaveNotice) (struct{}, error) {
	m.mu.Lock()
	m.stopping[notice.ID] = time.Now()
	m.mu.Unlock()
	m.UpdateBackends()
	tick := time.NewTicker(2 * time.Millisecond)
	defer tick.Stop()
	for m.cfg.Balancer.Sends(notice.ID) {
		select {
		case <-ctx.Done():
			return struct{}{}, ctx.Err()
		case <-tick.C:
		}
	}
	return struct{}{}, nil
}

// isStopping reports whether a node has recently announced its shutdown. The caller holds mu.
func (m *Mesh) isStopping(id string) bool {
	if time.Since(m.stopping[id]) < leaveNoticeTTL {
		return true
	}
	delete(m.stopping, id)
	return false
}
