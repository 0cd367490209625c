package admin

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/integration/inventory"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/integrations"
	"signalbox.internal/odb"
)

func (a *API) deleteIntegration(c *endpoint.Call) (any, error) {
	request, err := decode[integrations.DeleteRequest](c)
	if err != nil {
		return nil, err
	}
	in, snap, err := a.deployedIntegration(c)
	if err != nil {
		return nil, err
	}
	reason, err := c.Reason(request.Reason)
	if err != nil {
		return nil, err
	}
	out, changes, err := a.planDeletion(c.Context(), snap, in)
	if err != nil {
		return nil, err
	}
	refusal := a.checkUnfinished(c.Context(), in.Name, &out)
	if request.DryRun {
		return out, nil
	}
	if refusal != nil && !request.Force {
		return nil, refusal
	}
	if request.Expect != nil && !slices.Equal(request.Expect, out.Deleted) {
		return nil, endpoint.Reject(http.StatusConflict, api.CodeConflict, "the parts of integration %s have changed; nothing was deleted; review the deletion again", in.Name)
	}
	rev, err := a.cfg.Changes.Commit(c, cmp.Or(reason, "delete integration "+in.Name), changes)
	if err != nil {
		return nil, err
	}
	a.cfg.Changes.Await(c, rev.Revision)
	out.Revision, out.Warnings = rev.Revision, a.cfg.Changes.Backlog.CommittedOrphans(c.Context(), rev)
	if a.cfg.Ledger == nil {
		return out, nil
	}
	ctx := context.WithoutCancel(c.Context()) // the request cannot be repeated

	if late, _ := a.cfg.Ledger.Unfinished(ctx, in.Name); len(late) > 0 && refusal == nil { //nolint:errcheck // it is too late to refuse
		out.Warnings = append(out.Warnings, "runs started during the deletion, and a new integration would repeat their deliveries: "+describeUnfinished(late))
	}
	if err := a.cfg.Ledger.Forget(ctx, in.Name, rev.Revision); err != nil {
		out.Warnings = append(out.Warnings, "its runs and rejected records remain: "+err.Error())
	}
	return out, nil
}

// checkUnfinished adds the unfinished runs to a deletion, and returns the error with which they prevent it.
func (a *API) checkUnfinished(ctx context.Context, name string, out *integrations.Deletion) (err error) {
	if a.cfg.Ledger == nil {
		return nil
	}
	switch out.Unfinished, err = a.cfg.Ledger.Unfinished(ctx, name); {
	case len(out.Unfinished) > 0:
		return endpoint.Reject(http.StatusConflict, api.CodeConflict,
			"integration %s has unfinished runs: %s; a new integration would deliver their records again; nothing was deleted; let them finish, resend or discard failed ones, or use --force",
			name, describeUnfinished(out.Unfinished))
	case err != nil:
		out.Warnings = append(out.Warnings, "cannot check it for unfinished runs: "+err.Error())
		return endpoint.Reject(http.StatusConflict, api.CodeConflict, "cannot check integration %s for unfinished runs: %v; nothing was deleted; try again, or use --force", name, err)
	}
	return nil
}

func describeUnfinished(runs []integrations.UnfinishedRun) string {
	var texts []string
	for _, r := range runs {
		texts = append(texts, r.String())
	}
	return endpoint.Shorten(texts)
}

func (a *API) planDeletion(ctx context.Context, snap *odb.Snapshot, in *inventory.Integration) (out integrations.Deletion, changes []odb.Change, err error) {
	all, err := a.integrations.List(ctx, snap, a.cfg.Deployer)
	if err != nil {
		return out, nil, err
	}
	used, callers := a.usesOutside(snap, in)
	for _, other := range all {
		if other.Name != in.Name {
			used = append(used, other.Connections()...)
		}
	}
	deleted, spared := in.Parts(snap, used)
	var planned []odb.PlannedChange
	for _, d := range deleted {
		planned = append(planned, odb.PlannedChange{Change: odb.Change{Op: odb.Delete, Kind: d.Kind, Name: d.Name, Base: d.Version}})
		out.Deleted = append(out.Deleted, d.Key())
	}
	for _, d := range spared {
		out.Spared = append(out.Spared, d.Key())
	}
	out.Warnings = a.cfg.Changes.Backlog.PlannedOrphans(ctx, snap, planned)
	if len(callers) > 0 {
		out.Warnings = append(out.Warnings, "these services call it and would fail: "+endpoint.Shorten(callers))
	}
	activities, err := a.activities(ctx)
	out.Rejected = activities[in.Name].Unresolved
	if n := a.unresolvedByService(ctx)[in.Services[0].Name] - out.Rejected; n > 0 {
		out.Warnings = append(out.Warnings, fmt.Sprintf("its failed files and messages (%d) would stay unresolved; resend or discard them first", n))
	}
	return out, odb.Changes(planned), err
}

// usesOutside returns the names that other packages' code uses, and the services that call the integration.
func (a *API) usesOutside(snap *odb.Snapshot, in *inventory.Integration) (names, callers []string) {
	own := map[string]bool{}
	for _, s := range in.Services {
		own[s.Name] = true
	}
	for _, s := range snap.List("service") {
		if own[s.Name] {
			continue
		}
		uses, _ := a.cfg.Services.Uses(s.Name)
		for _, use := range uses {
			names = append(names, use.Name)
			if use.Kind == service.UseService && own[use.Name] {
				callers = append(callers, s.Name)
			}
		}
	}
	return names, slices.Compact(callers)
}
