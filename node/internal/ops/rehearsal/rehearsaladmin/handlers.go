// Package rehearsaladmin handles the admin operations for rehearsals.
package rehearsaladmin

import (
	"net/http"
	"strconv"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/internal/ops/promotion"
	"signalbox.internal/node/internal/ops/rehearsal"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/rehearsalapi"
	"signalbox.internal/odb"
)

// Integrations plans the saving of an integration.
type Integrations interface {
	Propose(c *endpoint.Call, in integrationapi.SaveRequest) (rehearsal.Proposal, error)
}

// Handlers has what the operations need.
type Handlers struct {
	Rehearsals   *rehearsal.Manager
	Changes      *changeset.Writer
	Promotions   *promotion.Manager
	Integrations Integrations
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(rehearsalapi.StartRehearsal, h.start).Before((*endpoint.Call).MayReadContent), // the code can return its input
		endpoint.Handle(rehearsalapi.ShowRehearsal, h.show),
		endpoint.Handle(rehearsalapi.CancelRehearsal, h.cancel),
	}
}

func (h Handlers) start(c *endpoint.Call, in wire.Body[rehearsalapi.Request]) (rehearsalapi.Rehearsal, error) {
	proposal, err := h.propose(c, in.Body)
	if err != nil {
		return rehearsalapi.Rehearsal{}, err
	}
	id, err := userID(c)
	if err != nil {
		return rehearsalapi.Rehearsal{}, err
	}
	user := rehearsal.User{ID: id, Role: c.Caller.Role, Actor: c.Actor()}
	withoutReads := in.Body.WithoutReads == nil || *in.Body.WithoutReads
	out, err := h.Rehearsals.Start(c.Context(), proposal, user, withoutReads)
	if err != nil {
		return out, err
	}
	var sources, packages []string
	for _, s := range out.Sources {
		sources = append(sources, s.Name)
	}
	for _, s := range proposal.Sources {
		packages = append(packages, s.Name)
	}
	c.About("rehearsal", out.ID)
	c.Audit("rehearsal started", "sources", endpoint.Shorten(sources), "packages", endpoint.Shorten(packages), "reads", !out.WithoutReads)
	return out, nil
}

// propose plans the change with the checks and roles of the operation that would commit it.
func (h Handlers) propose(c *endpoint.Call, in rehearsalapi.Request) (rehearsal.Proposal, error) {
	merge, integration, packages := in.Merge != nil, in.Integration != nil, len(in.Packages) > 0
	switch {
	case merge && !integration && !packages:
		return h.Promotions.Propose(c, *in.Merge)
	case integration && !merge && !packages:
		return h.Integrations.Propose(c, *in.Integration)
	case packages && !merge && !integration:
		return h.proposePackages(c, in.Packages)
	}
	return rehearsal.Proposal{}, endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "the request needs one change to rehearse; set exactly one of merge, integration and packages")
}

func (h Handlers) proposePackages(c *endpoint.Call, packages []api.Package) (p rehearsal.Proposal, err error) {
	if p.Before, err = c.Env.Newest(c.Context()); err != nil {
		return p, err
	}
	code, err := h.Changes.Code.Read(c, p.Before, packages, false)
	if err != nil {
		return p, err
	}
	if p.Checked, err = h.Changes.Code.Compile(c, code); err != nil {
		return p, err
	}
	plan, err := h.Changes.PlanWithCode(c, p.Before, projectapi.PlanRequest{}, code)
	p.Planned, p.Sources = plan.Planned, code.ChangedSources()
	return p, err
}

func (h Handlers) show(c *endpoint.Call, in rehearsalapi.IDInput) (rehearsalapi.Rehearsal, error) {
	out, user, err := h.Rehearsals.Show(c.Context(), in.ID)
	if err != nil {
		return out, err
	}
	own, err := isCaller(c, user)
	if own && c.Caller.Role.Includes(odb.Developer) && c.Content().Granted() {
		return out, nil
	}
	return rehearsalapi.Rehearsal{Summary: out.Summary}, err
}

func (h Handlers) cancel(c *endpoint.Call, in rehearsalapi.IDInput) (wire.None, error) {
	out, user, err := h.Rehearsals.Show(c.Context(), in.ID)
	if err != nil {
		return wire.None{}, err
	}
	if c.Caller.Role != odb.Admin {
		own, err := isCaller(c, user)
		if err != nil {
			return wire.None{}, err
		}
		if !own {
			c.Server.CountDenied("role")
			return wire.None{}, endpoint.Reject(http.StatusForbidden, api.CodeForbidden, "%s started this rehearsal; only that user or an admin can cancel it", out.StartedBy)
		}
	}
	h.Rehearsals.Cancel(c.Context(), in.ID)
	return wire.None{}, nil
}

func isCaller(c *endpoint.Call, user rehearsal.User) (bool, error) {
	if c.Caller.Account != user.Actor.Name {
		return false, nil
	}
	id, err := userID(c)
	return err == nil && id == user.ID, err
}

// userID identifies the caller's account. It includes the time of creation, because a name can be reused.
func userID(c *endpoint.Call) (string, error) {
	if c.Caller.Local {
		return c.Caller.Account, nil
	}
	account, err := c.Env.Store.Account(c.Context(), c.Caller.Account)
	if err != nil {
		return "", err
	}
	return account.Name + "/" + strconv.FormatInt(account.Created.UnixNano(), 10), nil
}
