package admin

import (
	"context"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/integration/inventory"
	"signalbox.internal/node/wire/integrations"
	"signalbox.internal/odb"
)

func (a *API) inventoryRoutes() []route {
	get, post, one := http.MethodGet, http.MethodPost, "/integrations/{name}"
	return []route{
		{method: get, path: "/integrations", role: odb.Viewer, id: "listIntegrations", answer: api.List[integrations.Summary]{}, handle: a.listIntegrations, summary: "List the integrations with their state, last run and counts."},
		{method: get, path: one, role: odb.Viewer, id: "showIntegration", answer: integrations.Summary{}, handle: a.showIntegration, summary: "Get an integration's state, last run and counts."},
		{method: post, path: one + "/pause", effect: destructive, role: odb.Operator, id: "pauseIntegration", handle: a.setIntegrationPaused(true), summary: "Pause an integration's channels and jobs."},
		{method: post, path: one + "/resume", effect: mutating, role: odb.Operator, id: "resumeIntegration", handle: a.setIntegrationPaused(false), summary: "Resume an integration's channels and jobs."},
		{method: post, path: one + "/run", effect: mutating, role: odb.Operator, id: "runIntegration", handle: a.runIntegration, summary: "Start an integration's job, or poll its source now. Does not wait for the result."},
		{
			method: post, path: one + "/delete", effect: destructive, dryRun: true, role: odb.Developer, id: "deleteIntegration", body: integrations.DeleteRequest{}, answer: integrations.Deletion{}, handle: a.deleteIntegration,
			summary: "Delete an integration with its channels, jobs and own connections in one revision. A dry run reports what would be lost.",
		},
	}
}

func (a *API) listIntegrations(c *endpoint.Call) (any, error) {
	snap, err := c.Readable()
	if err != nil {
		return nil, err
	}
	all, err := a.integrations.List(c.Context(), snap, a.cfg.Deployer)
	if err != nil {
		return nil, err
	}
	items, err := a.summarizeIntegrations(c, all...)
	return api.List[integrations.Summary]{Items: items}, err
}

func (a *API) showIntegration(c *endpoint.Call) (any, error) {
	in, _, err := a.deployedIntegration(c)
	if err != nil {
		return nil, err
	}
	items, err := a.summarizeIntegrations(c, in)
	if err != nil {
		return nil, err
	}
	return items[0], nil
}

// deployedIntegration returns the integration that the path names.
func (a *API) deployedIntegration(c *endpoint.Call) (*inventory.Integration, *odb.Snapshot, error) {
	name := odb.CleanName(c.Param("name"))
	c.About("package", name)
	snap, err := c.Readable()
	if err != nil {
		return nil, nil, err
	}
	all, err := a.integrations.List(c.Context(), snap, a.cfg.Deployer)
	if i := slices.IndexFunc(all, func(in *inventory.Integration) bool { return in.Name == name }); i >= 0 {
		return all[i], snap, nil
	}
	if err == nil {
		err = endpoint.NotFound("integration", name)
	}
	return nil, nil, err
}

func (a *API) summarizeIntegrations(c *endpoint.Call, all ...*inventory.Integration) ([]integrations.Summary, error) {
	items := []integrations.Summary{}
	if len(all) == 0 {
		return items, nil
	}
	status, err := a.triggerStatus(c, all)
	if err != nil {
		return nil, err
	}
	activities, err := a.activities(c.Context())
	unresolved := a.unresolvedByService(c.Context())
	for _, in := range all {
		s, activity := in.Summary(status), activities[in.Name]
		s.Total, s.Unresolved = activity.Total, activity.Unresolved
		s.Failed = max(unresolved[s.Service]-s.Unresolved, 0)
		if len(activity.Runs) > 0 {
			last := activity.Runs[0]
			last.Error, last.Invalid, s.Last = "", nil, &last // they can quote data
		}
		if activity.Changed != nil {
			s.Missing = activity.Changed.Missing
		}
		items = append(items, s)
	}
	return items, err
}

func (a *API) activities(ctx context.Context) (map[string]integrations.Activity, error) {
	if a.cfg.Ledger == nil {
		return map[string]integrations.Activity{}, nil
	}
	return a.cfg.Ledger.Activities(ctx)
}

func (a *API) unresolvedByService(ctx context.Context) map[string]int64 {
	if a.cfg.Ledger == nil {
		return nil
	}
	return a.cfg.Ledger.Unresolved(ctx)
}

func (a *API) triggerStatus(c *endpoint.Call, all []*inventory.Integration) (inventory.Status, error) {
	status := inventory.Status{
		Controls: a.cfg.Snapshot().ChannelControls(), Consumers: map[string]api.ChannelStatus{}, Jobs: map[string]api.Job{}, Problems: a.cfg.Problems(),
	}
	if a.cfg.Consumers != nil {
		for _, channel := range a.cfg.Consumers(c.Context()).Channels {
			status.Consumers[channel.Channel] = channel.ChannelStatus
		}
	}
	jobs, states, err := a.jobs().Jobs(c)
	if err != nil {
		return status, err
	}
	for _, in := range all {
		for _, d := range in.Jobs {
			if j := jobs.Job(d.Name); j != nil {
				status.Jobs[d.Name] = a.jobs().JobOf(j, states, nil, a.cfg.Now())
			}
		}
	}
	return status, nil
}

// integrationWarnings are not findings, because neither condition may raise an alert or block an upgrade.
func (a *API) integrationWarnings(ctx context.Context) (warnings []string) {
	snap := a.cfg.Snapshot()
	if snap == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 500*time.Millisecond)
	defer cancel()
	all, _ := a.integrations.List(ctx, snap, a.cfg.Deployer) //nolint:errcheck // the next status reads the remaining packages
	var outdated, paused []string
	for _, in := range all {
		if in.Outdated {
			outdated = append(outdated, in.Name)
		}
		if slices.ContainsFunc(in.Triggers(), func(d odb.Definition) bool { return snap.ChannelControls()[d.ID].Paused }) {
			paused = append(paused, in.Name)
		}
	}
	if len(outdated) > 0 {
		warnings = append(warnings, "integrations generated by an earlier release can store wrong values: "+endpoint.Shorten(outdated)+"; edit and save each under Integrations")
	}
	if len(paused) > 0 {
		warnings = append(warnings, "integrations with a paused channel: "+endpoint.Shorten(paused))
	}
	return warnings
}
