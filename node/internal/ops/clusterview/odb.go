package clusterview

import (
	"context"
	"errors"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/api/failure"
	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

// odbPatience is how long the ODB has to tell its revision for a status.
const odbPatience = 2 * time.Second

// ODB is how the cluster's database is for this node.
type ODB struct {
	Health func() (since time.Time, away error) // away is nil while it answers
	Where  func() string                        // its DSN
	NoRoom func() (since time.Time, why *odb.Unwritable)
	// Group tells how the nodes are that keep the ODB; nil when it is a file or a server.
	Group func(ctx context.Context) *placementapi.ODBGroup
	// ConfirmedGroup is Group, but takes longer to confirm the loss of a majority.
	ConfirmedGroup func(ctx context.Context) *placementapi.ODBGroup
	// Rescue has it go on with what this node has, or says what would come of it.
	Rescue func(ctx context.Context, dry bool) (placementapi.RescuedODB, error)
	// PrepareRemoval returns nil once the ODB can continue without a node.
	PrepareRemoval func(ctx context.Context, id string) error
	// Warnings say what an administrator has to see to, though all is in force.
	Warnings   func(ctx context.Context) message.List
	LastBackup func(ctx context.Context) (*backupapi.LastBackup, error) // nil: there was none
}

// ODBGroup tells how the nodes are that keep the ODB; nil when it is a file or a server.
func (c *Cluster) ODBGroup(ctx context.Context) *placementapi.ODBGroup {
	return c.cfg.ODB.ConfirmedGroup(ctx)
}

// RescueODB has the ODB go on with what this node has; node is its name or id, so that no
// other one does it by mistake. An empty node selects the newest reachable replica.
func (c *Cluster) RescueODB(ctx context.Context, node string, dry bool) (placementapi.RescuedODB, error) {
	if node == "" {
		return c.rescueNewest(ctx, dry)
	}
	if self := c.cfg.Self; node != self.Name && node != self.ID {
		return placementapi.RescuedODB{}, odb.Errorf(odb.Conflict, "rescue ODB", node, "this is node %s; send the request to the node that should take over", self.Name)
	}
	done, err := c.cfg.ODB.Rescue(ctx, dry)
	if err == nil && !dry {
		c.awaitODB(ctx)
	}
	return done, err
}

// awaitODB waits until this node has noticed that its ODB is there again, for a while.
func (c *Cluster) awaitODB(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		if _, away := c.cfg.ODB.Health(); away == nil {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// ODBState returns the state of the ODB as of this node's last contact with it.
func (c *Cluster) ODBState() statusapi.Part {
	since, err := c.cfg.ODB.Health()
	part := statusapi.Part{State: "up", Since: since}
	if dsn, dsnErr := odb.ParseDSN(c.cfg.ODB.Where()); dsnErr == nil {
		part.Kind, part.Where = dsn.Kind, dsn.Where()
	}
	if err != nil {
		return unavailable(part, err)
	}
	if since, full := c.cfg.ODB.NoRoom(); full != nil {
		part.State, part.Since, part.Error = "read-only", since, full.Why
		part.Cause = base.NewCause(base.CauseODBReadOnly)
	}
	return part
}

func unavailable(part statusapi.Part, err error) statusapi.Part {
	part.State, part.Error, part.Cause = "down", err.Error(), failure.Classify(err)
	if _, behind := errors.AsType[*odb.Behind](err); behind {
		part.State, part.Cause = "behind", base.NewCause(base.CauseODBBehind)
	}
	return part
}

// odbState tells how the ODB is, and whether this node runs its newest revision.
func (c *Cluster) odbState(ctx context.Context, running int64) (part statusapi.Part, level bool) {
	ctx, cancel := context.WithTimeout(ctx, odbPatience)
	defer cancel()
	if part = c.ODBState(); part.State == "down" || part.State == "behind" {
		return part, false
	}
	newest, err := c.cfg.Store.Revision(ctx)
	if err != nil {
		return unavailable(part, err), false
	}
	return part, newest == running
}
