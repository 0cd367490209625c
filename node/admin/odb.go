package admin

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

func (a *API) odbRoutes() []route {
	return []route{
		{method: http.MethodGet, path: "/odb/check", role: odb.Admin, id: "checkODB", timeout: time.Hour, summary: "Check the ODB's location, settings, change log and references, and compare the replicas of a replicated ODB. Findings are returned in the response.", answer: odb.CheckReport{}, handle: a.checkODB},
		{method: http.MethodGet, path: "/odb/group", role: odb.Viewer, id: "showODBGroup", summary: "Get the members of the replicated ODB: voters, leader, lag, reachability and how many more failures are tolerated. Any node responds, even without quorum. Returns 404 if the ODB is a file or a database server.", answer: api.ODBGroup{}, handle: a.showODBGroup},
		{
			method: http.MethodGet, path: "/odb/rescue", role: odb.Admin, id: "planRescue", answer: api.RescuedODB{}, handle: a.planRescue,
			summary: "Preview a rescue from the newest reachable replica: the lost nodes and what may be lost with them. Returns a conflict if there is a quorum.",
		},
		{
			method: http.MethodPost, path: "/odb/rescue", effect: destructive, dryRun: true, role: odb.Admin, id: "rescueODB", timeout: time.Minute, body: api.RescueODB{}, answer: api.RescuedODB{}, handle: a.rescueODB,
			summary: "Recover from permanent loss of quorum using the replica on the responding node or, if no node is named, the newest reachable one. Surviving nodes, and lost nodes that return, adopt this replica; data held only by the lost nodes is gone. Returns a conflict if there is a quorum.",
		},
		{
			method: http.MethodPost, path: "/odb/repair", effect: destructive, role: odb.Admin, id: "repairODB", timeout: time.Hour, body: api.RepairODB{}, answer: api.RepairedODB{}, handle: a.repairODB,
			summary: "Replace a replica that differs from a majority of equal replicas with their copy, and retain its files. Returns a conflict if the replica is not outvoted, or if the other voters would have no quorum meanwhile.",
		},
		{
			method: http.MethodPost, path: "/odb/copy", effect: destructive, role: odb.Admin, id: "copyODB", timeout: time.Hour, body: api.CopyODB{}, media: "application/x-ndjson", handle: a.copyODB,
			summary: "Migrate the ODB to another database while the cluster runs. Each response line is a CopyStep, and the last one has a done or problem field. Changes are paused during the copy. Canceling the request before the switchover aborts the migration.",
		},
	}
}

func (a *API) checkODB(c *endpoint.Call) (any, error) {
	report, err := a.cfg.ODB.CheckODB(c.Context())
	if err == nil && a.cfg.Encrypted != nil && report.Worst() != odb.FindingFault {
		a.cfg.Encrypted.Check(c.Context(), &report)
	}
	if err == nil {
		a.cfg.Replicas.CheckReplicas(c.Context(), &report)
	}
	return report, err
}

func (a *API) showODBGroup(c *endpoint.Call) (any, error) {
	g := a.cfg.Cluster.ODBGroup(c.Context())
	if g == nil {
		return nil, odb.Errorf(odb.NotFound, "show ODB members", "", "this cluster's ODB is a file or a database server; run \"signalbox odb copy --to replicated\" to have the nodes host it")
	}
	return *g, nil
}

func (a *API) planRescue(c *endpoint.Call) (any, error) {
	plan, err := a.cfg.Cluster.RescueODB(c.Context(), "", true)
	plan.Cluster = a.cfg.ClusterName
	return orError(plan, err)
}

func (a *API) rescueODB(c *endpoint.Call) (any, error) {
	in, err := decode[api.RescueODB](c)
	if err != nil {
		return nil, err
	}
	if (in.Node == "" || in.Cluster != "") && in.Cluster != a.cfg.ClusterName {
		return nil, odb.Errorf(odb.Invalid, "rescue ODB", "", "confirm with the name of this cluster, %s; nothing was changed", a.cfg.ClusterName)
	}
	done, err := a.cfg.Cluster.RescueODB(c.Context(), in.Node, in.DryRun)
	if err != nil {
		return nil, err
	}
	done.Cluster, c.Notes.DryRun = a.cfg.ClusterName, in.DryRun
	c.About("node", done.Node)
	if !in.DryRun {
		c.Audit("ODB rescued", "without", done.Lost, "saved", done.Saved)
	}
	return done, nil
}

// copyODB answers line by line from the first row on; what fails before is an
// answer of its own.
func (a *API) copyODB(c *endpoint.Call) (any, error) {
	body, err := decode[api.CopyODB](c)
	if err != nil {
		return nil, err
	}
	by := c.Caller.Account
	lines := json.NewEncoder(c.Writer)
	lines.SetEscapeHTML(false)
	rc := http.NewResponseController(c.Writer)
	say := func(step api.CopyStep) {
		if !c.Streaming {
			c.Streaming = true
			c.Writer.Header().Set("Content-Type", c.Route.Media)
			c.Writer.WriteHeader(http.StatusOK)
		}
		_ = lines.Encode(step) // who has gone away ends the context
		_ = rc.Flush()
	}
	done, err := a.cfg.ODB.CopyODB(c.Context(), body.To, by, func(step api.CopyStep) {
		if step.Phase != "freeze" {
			say(step)
		}
	})
	if err != nil {
		if c.Streaming {
			p := problemOf(err)
			p.CID = c.CID()
			say(api.CopyStep{Problem: p})
		}
		return nil, err
	}
	c.Audit("ODB copied", "to", done.To, "of_revision", done.Revision, "rows", done.Rows, "frozen_ms", done.FrozenMS)
	say(api.CopyStep{Done: &done})
	return wire.Raw{}, nil
}

// acceptODB takes an ODB that is behind the node as it is.
func (a *API) acceptODB(c *endpoint.Call) (any, error) {
	was := a.cfg.Snapshot().Revision()
	ctx, cancel := context.WithTimeout(c.Context(), changeset.ActivationTimeout)
	defer cancel()
	revision, lost, err := a.cfg.AcceptODB(ctx)
	if err != nil {
		return nil, err
	}
	c.Audit("ODB accepted", "revision", revision, "was", was, "lost_accounts", lost)
	return api.AcceptedODB{Revision: revision, Was: was, LostAccounts: lost}, nil
}
