// Package upgradeadmin handles the admin operations for upgrading a node or a cluster.
package upgradeadmin

import (
	"context"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/upgradeapi"
)

// Node replaces the binary that this node runs.
type Node interface {
	// Begin checks a binary on this host and starts the handover to it. After an error, nothing has changed.
	Begin(ctx context.Context, in upgradeapi.BeginUpgrade) (upgradeapi.Upgrade, error)
	// State returns the progress of the latest upgrade.
	State() upgradeapi.Upgrade
}

// Handlers has what the operations need.
type Handlers struct {
	Node    Node
	Cluster Cluster
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(upgradeapi.GetUpgrade, h.getUpgrade),
		endpoint.Handle(upgradeapi.BeginUpgradeOp, h.beginUpgrade),
		endpoint.Handle(upgradeapi.GetClusterUpgrade, h.getClusterUpgrade),
		endpoint.Handle(upgradeapi.ListUpgradeMembers, h.listMembers),
		endpoint.Handle(upgradeapi.UploadBinary, h.uploadBinary),
		endpoint.Handle(upgradeapi.BeginClusterUpgradeOp, h.beginClusterUpgrade),
		endpoint.Handle(upgradeapi.AbortClusterUpgrade, h.abortClusterUpgrade),
	}
}

func (h Handlers) getUpgrade(*endpoint.Call, wire.None) (upgradeapi.Upgrade, error) {
	return h.Node.State(), nil
}

func (h Handlers) beginUpgrade(c *endpoint.Call, in wire.Body[upgradeapi.BeginUpgrade]) (upgradeapi.Upgrade, error) {
	if !c.Caller.Local {
		return upgradeapi.Upgrade{}, endpoint.Reject(http.StatusForbidden, api.CodeForbidden, "a node can be upgraded only from its own host, by the user who runs it: signalbox upgrade FILE")
	}
	u, err := h.Node.Begin(c.Context(), in.Body)
	if err != nil {
		return upgradeapi.Upgrade{}, err
	}
	c.Audit("the node's program is changed", "file", u.File, "from", u.From, "to", u.To)
	return u, nil
}
