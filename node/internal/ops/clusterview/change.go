package clusterview

import (
	"context"
	"errors"
	"time"

	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/odb"
)

// Rotate gives a node, by name or id, something else to do and returns how it is.
func (c *Cluster) Rotate(ctx context.Context, name string, to odb.Rotation) (nodeapi.Node, error) {
	const op = "set rotation"
	v, err := c.find(op, name)
	if err != nil {
		return nodeapi.Node{}, err
	}
	if err := c.SetRotation(ctx, v.ID, to); err != nil {
		return nodeapi.Node{}, err
	}
	return c.changed(ctx, op, v)
}

// Weigh gives a node, by name or id, another share of the requests and returns how it is.
func (c *Cluster) Weigh(ctx context.Context, name string, weight int) (nodeapi.Node, error) {
	const op = "set weight"
	v, err := c.find(op, name)
	if err != nil {
		return nodeapi.Node{}, err
	}
	if err := c.cfg.Store.SetWeight(ctx, v.ID, weight); err != nil {
		return nodeapi.Node{}, err
	}
	c.refreshAll(ctx)
	return c.changed(ctx, op, v)
}

// changed returns how a node is after a change.
func (c *Cluster) changed(ctx context.Context, op string, v member.View) (nodeapi.Node, error) {
	n, ok := c.one(ctx, v.ID)
	if !ok {
		return n, odb.Errorf(odb.NotFound, op, v.Name, "it is no longer a member")
	}
	return n, nil
}

// one returns a node as it says that it is; false when it is no member any more.
func (c *Cluster) one(ctx context.Context, id string) (nodeapi.Node, bool) {
	for _, n := range c.Nodes(ctx) {
		if n.ID == id {
			return n, true
		}
	}
	return nodeapi.Node{}, false
}

// SetRotation gives a node, by id, another rotation and has all nodes hear of it.
func (c *Cluster) SetRotation(ctx context.Context, id string, to odb.Rotation) error {
	if err := c.cfg.Store.SetRotation(ctx, id, to); err != nil {
		return err
	}
	c.refreshAll(ctx)
	return nil
}

// Remove shuts a node out for ever.
func (c *Cluster) Remove(ctx context.Context, name string) error {
	const op = "remove node"
	v, err := c.find(op, name)
	if err != nil {
		return err
	}
	if v.Local {
		return odb.Errorf(odb.Conflict, op, v.Name, "a node cannot remove itself; send the request to another node")
	}
	c.removing.Lock()
	defer c.removing.Unlock()
	if err := c.cfg.ODB.PrepareRemoval(ctx, v.ID); err != nil {
		return err
	}
	if err := c.cfg.Store.RemoveMember(ctx, v.ID); err != nil {
		return err
	}
	c.refreshAll(ctx)
	return nil
}

// Refresh has this node read the list of nodes now.
func (c *Cluster) Refresh(ctx context.Context) error { return c.cfg.Roster.Refresh(ctx) }

// refreshAll has every node read the list of nodes now; who cannot be reached reads it
// within seconds by itself.
func (c *Cluster) refreshAll(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, peer.Patience)
	defer cancel()
	own := func(ctx context.Context) (struct{}, error) { return struct{}{}, c.Refresh(ctx) }
	for _, r := range peer.AskAll(ctx, c.cfg.Nodes, "/refresh", struct{}{}, own) {
		if r.Err != nil {
			c.cfg.Log.DebugContext(ctx, "peer did not refresh its node list", "name", r.Node.Name, "error", r.Err)
		}
	}
	c.cfg.Rotated()
}

// restartOrder tells a node to restart.
type restartOrder struct {
	// Started is of the process that is meant; the zero time means any.
	Started time.Time `json:"started"`
}

// obeyRestart restarts this node unless another process of it was meant.
func (c *Cluster) obeyRestart(_ context.Context, o restartOrder) (struct{}, error) {
	if !o.Started.IsZero() && !o.Started.Equal(c.cfg.Self.Started) {
		return struct{}{}, nil // it is done
	}
	return struct{}{}, c.cfg.Restart()
}

// RestartProcess has another node, by id, restart, unless the process that began at
// started has ended; the zero time means any. A [*peer.Refusal] says why it does not.
func (c *Cluster) RestartProcess(ctx context.Context, id string, started time.Time) error {
	v, err := c.find("restart node", id)
	if err != nil {
		return err
	}
	return c.cfg.Nodes.Call(ctx, peer.TargetOf(v), "/restart", restartOrder{Started: started}, nil)
}

// Restart has a node end gracefully so that what supervises it starts it again, and
// returns how it was before. Conflict when nothing would start it again.
func (c *Cluster) Restart(ctx context.Context, name string) (nodeapi.Node, error) {
	const op = "restart node"
	v, err := c.find(op, name)
	if err != nil {
		return nodeapi.Node{}, err
	}
	before, _ := c.one(ctx, v.ID)
	if before.Started.IsZero() {
		return nodeapi.Node{}, odb.Errorf(odb.Conflict, op, v.Name, "it does not respond, so it cannot be restarted")
	}
	if v.Local {
		err = c.cfg.Restart()
	} else {
		err = c.RestartProcess(ctx, v.ID, time.Time{})
	}
	if refusal, ok := errors.AsType[*peer.Refusal](err); ok {
		err = errors.New(refusal.Reason)
	}
	if err != nil {
		return nodeapi.Node{}, odb.Errorf(odb.Conflict, op, v.Name, "%w", err)
	}
	return before, nil
}
