// Package placementadmin handles the admin operations for the ODB's checks, replicas and storage.
package placementadmin

import (
	"context"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb"
)

// ODB checks and migrates the database.
type ODB interface {
	// CheckODB returns its findings in the report.
	CheckODB(ctx context.Context) (odb.CheckReport, error)
	// CopyODB migrates the ODB to the database of a DSN. No error or step shows the DSN's password.
	CopyODB(ctx context.Context, dsn, by string, progress func(placementapi.CopyStep)) (placementapi.CopiedODB, error)
}

// Cluster reports on the nodes and on their replicas.
type Cluster interface {
	Nodes(ctx context.Context) []nodeapi.Node
	// ODBGroup returns nil if the ODB is a file or a database server.
	ODBGroup(ctx context.Context) *placementapi.ODBGroup
	// RescueODB continues with the replica of this node, which node must name. An empty node selects the
	// newest reachable replica. It returns a Conflict if there is a quorum, or if another replica is newer.
	RescueODB(ctx context.Context, node string, dry bool) (placementapi.RescuedODB, error)
}

// Replicas compares and repairs the replicas of a replicated ODB.
type Replicas interface {
	// CheckReplicas compares them and adds the result to report. It adds nothing for another kind of ODB.
	CheckReplicas(ctx context.Context, report *odb.CheckReport)
	// RepairReplica replaces the outvoted replica of a node or witness, by name or ID.
	RepairReplica(ctx context.Context, name string) (placementapi.RepairedODB, error)
}

// Messages are the encrypted messages, workflow runs and cursors in the ODB.
type Messages interface {
	// Check adds to report whether they can be decrypted.
	Check(ctx context.Context, report *odb.CheckReport)
	// Prune removes those that have expired.
	Prune(ctx context.Context) (int, error)
}

// Handlers has what the operations need.
type Handlers struct {
	ClusterName string // confirms a rescue or a repair
	ODB         ODB
	Cluster     Cluster
	Replicas    Replicas
	Messages    Messages
	// Accept adopts an ODB that is behind the node, and otherwise returns a Conflict. The results are
	// the revision that is then active and the accounts that only the previous ODB had.
	Accept func(ctx context.Context) (revision int64, lost []string, err error)
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(placementapi.AcceptODB, h.accept),
		endpoint.Handle(placementapi.CheckODB, h.check),
		endpoint.Handle(placementapi.CopyODBOp, h.copyODB),
		endpoint.Handle(placementapi.ShowODBGroup, h.showGroup),
		endpoint.Handle(placementapi.PlanRescue, h.planRescue),
		endpoint.Handle(placementapi.RescueODBOp, h.rescue),
		endpoint.Handle(placementapi.RepairODBOp, h.repair),
		endpoint.Handle(placementapi.ShowStorage, h.showStorage),
		endpoint.Handle(placementapi.SetRetention, setRetention),
		endpoint.Handle(placementapi.FreeStorage, h.freeStorage),
	}
}
