package keysync

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/syserr"
)

// compareEvery is how often a node that does not hear all others compares its gossip
// keys with theirs.
const compareEvery = 5 * time.Second

// GossipConfig is what keeping the keys of gossip the same needs.
type GossipConfig struct {
	Keys   *cluster.GossipKeys
	Nodes  *peer.Nodes
	Rejoin func(context.Context) // looks for the others by gossip again
	Log    *slog.Logger
}

// Gossip are the keys that encrypt gossip, on every node of the cluster.
type Gossip struct{ cfg GossipConfig }

// NewGossip returns the keys of the cluster whose nodes are given.
func NewGossip(cfg GossipConfig) *Gossip { return &Gossip{cfg} }

// The steps of a change, in order; remove takes back what only install has done.
const (
	stepInstall = "install"
	stepUse     = "use"
	stepKeep    = "keep"
	stepRemove  = "remove"
)

// keyStep is one step of a change of keys.
type keyStep struct {
	Op         string `json:"op"`
	Key        []byte `json:"key,omitempty"`        // of install
	ID         string `json:"id,omitempty"`         // of use, keep and remove
	Generation int64  `json:"generation,omitempty"` // of use
}

// Handle has this node answer the others.
func (g *Gossip) Handle(mux *http.ServeMux) {
	mux.HandleFunc("GET /gossip-ring", peer.Tell(func(context.Context) cluster.GossipRing { return g.cfg.Keys.Ring() }))
	mux.HandleFunc("POST /gossip-keys", peer.Take(g.take))
}

// take takes one step of a change on this node.
func (g *Gossip) take(_ context.Context, s keyStep) ([]string, error) {
	var err error
	switch s.Op {
	case stepInstall:
		err = g.cfg.Keys.Install(s.Key)
	case stepUse:
		err = g.cfg.Keys.Use(s.ID, s.Generation)
	case stepKeep:
		err = g.cfg.Keys.Keep(s.ID)
	case stepRemove:
		err = g.cfg.Keys.Remove(s.ID)
	default:
		err = odb.Errorf(odb.Invalid, "change gossip keys", "", "unknown step %q", s.Op)
	}
	return g.cfg.Keys.IDs(), err
}

// Rotate changes the key on all nodes: install on all, confirm all, use on all, confirm,
// remove the old ones. A node that is off stops it before the new key is used by anybody,
// unless it said goodbye or its port refuses connections: it gets the keys when it comes back.
func (g *Gossip) Rotate(ctx context.Context) (keyapi.KeyRotation, error) {
	key := cluster.NewGossipKey()
	out := keyapi.KeyRotation{Key: cluster.GossipKeyID(key)}
	generation := max(time.Now().UnixMilli(), g.cfg.Keys.Ring().Generation+1) // two at a time: the later one wins
	for _, step := range []keyStep{{Op: stepInstall, Key: key}, {Op: stepUse, ID: out.Key, Generation: generation}, {Op: stepKeep, ID: out.Key}} {
		var err error
		if out.Nodes, err = g.takeAll(ctx, step); err != nil {
			if step.Op == stepInstall { // nobody uses it: take it back
				_, _ = g.takeAll(ctx, keyStep{Op: stepRemove, ID: out.Key}) //nolint:errcheck // it does no harm where it stays
				return out, odb.Errorf(odb.Conflict, "rotate gossip keys", "", "%w; nothing was changed. Start the node, or remove it from the cluster, and try again", err)
			}
			return out, nil // each node reads with both keys; running it again finishes
		}
	}
	out.Complete = true
	return out, nil
}

// takeAll has every node take a step and tells which keys each has then.
func (g *Gossip) takeAll(ctx context.Context, step keyStep) ([]keyapi.KeyedNode, error) {
	var nodes []keyapi.KeyedNode
	var errs []error
	own := func(ctx context.Context) ([]string, error) { return g.take(ctx, step) }
	for _, r := range peer.AskAll(ctx, g.cfg.Nodes, "/gossip-keys", step, own) {
		k := keyapi.KeyedNode{Name: r.Node.Name, Keys: r.Answer}
		switch {
		case r.Err != nil && r.Node.State == cluster.Down, syserr.Is(r.Err, syserr.ConnectionRefused):
			k.Error = "it is down and will receive the keys when it returns"
		case r.Err != nil:
			k.Error = r.Err.Error()
			errs = append(errs, errors.New("the node "+r.Node.Name+" did not take part: "+k.Error))
		}
		nodes = append(nodes, k)
	}
	return nodes, errors.Join(errs...)
}

// Run brings this node's keys back when they changed while it was off, until ctx ends.
func (g *Gossip) Run(ctx context.Context) error {
	tick := time.NewTicker(compareEvery)
	defer tick.Stop()
	for {
		g.compare(ctx)
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

// compare asks the nodes that gossip does not hear for their keys.
func (g *Gossip) compare(ctx context.Context) {
	for _, v := range g.cfg.Nodes.Views() {
		if v.Local || v.Control == "" || v.Gossips {
			continue
		}
		ring, err := ringOf[cluster.GossipRing](ctx, g.cfg.Nodes, peer.TargetOf(v), "/gossip-ring")
		if err != nil {
			continue
		}
		taken, err := g.cfg.Keys.Adopt(ring)
		switch {
		case err != nil:
			g.cfg.Log.WarnContext(ctx, "cannot import gossip keys from peer", "name", v.Name, "error", err)
		case taken:
			g.cfg.Log.InfoContext(ctx, "imported gossip keys from peer", "name", v.Name, "keys", g.cfg.Keys.IDs())
			g.cfg.Rejoin(ctx)
		}
	}
}
