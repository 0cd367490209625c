package admin

import (
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

func (a *API) upgradeRoutes() []route {
	return append([]route{
		{method: http.MethodGet, path: "/upgrade", role: odb.Viewer, id: "getUpgrade", summary: "Get the progress of this node's latest binary upgrade. The request blocks during the switchover.", answer: api.Upgrade{}, handle: a.getUpgrade},
		{
			method: http.MethodPost, path: "/upgrade", effect: destructive, role: odb.Admin, id: "beginUpgrade", status: http.StatusAccepted, timeout: time.Minute, body: api.BeginUpgrade{}, answer: api.Upgrade{}, handle: a.beginUpgrade,
			summary: "Upgrade the node to another binary on its host. The new process takes over the listening ports and returns them if it does not become ready. Requires the node's local token. Returns once the binary has been checked; poll GET /upgrade for progress.",
		},
	}, a.clusterUpgradeRoutes()...)
}

func (a *API) getUpgrade(*endpoint.Call) (any, error) { return a.cfg.Upgrades.State(), nil }

func (a *API) beginUpgrade(c *endpoint.Call) (any, error) {
	in, err := decode[api.BeginUpgrade](c)
	if err != nil {
		return nil, err
	}
	if !c.Caller.Local {
		return nil, endpoint.Reject(http.StatusForbidden, api.CodeForbidden, "a node can be upgraded only from its own host, by the user who runs it: signalbox upgrade FILE")
	}
	u, err := a.cfg.Upgrades.Begin(c.Context(), in)
	if err != nil {
		return nil, err
	}
	c.Audit("the node's program is changed", "file", u.File, "from", u.From, "to", u.To)
	return u, nil
}
