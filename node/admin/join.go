package admin

import (
	"context"
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/platform/onetime"
	"signalbox.internal/odb"
)

// What a join token may be.
const (
	usualJoinTokenLife   = time.Hour
	longestJoinTokenLife = 30 * 24 * time.Hour
)

func (a *API) joinRoutes() []route {
	get, post := http.MethodGet, http.MethodPost
	return []route{
		{
			method: post, path: "/join/commit", id: "commitToJoin", timeout: 15 * time.Second, body: api.JoinCommit{}, answer: api.JoinSalt{}, handle: a.commitToJoin,
			summary: "Submit a commitment to a new node's key, as the first step of joining without a token. No authentication required.",
		},
		{
			method: post, path: "/join", id: "join", timeout: 30 * time.Second, body: api.JoinAsk{}, answer: api.JoinAnswer{}, handle: a.requirePauseSupport(a.join),
			summary: "Join the cluster with a join token or an administrator's approval. Repeat the request to poll its status. No access token required.",
		},
		{
			method: post, path: "/join/witness", effect: mutating, id: "joinAsWitness", timeout: 30 * time.Second, body: api.WitnessAsk{}, answer: api.WitnessAnswer{}, handle: a.joinAsWitness,
			summary: "Join the replicated ODB as a witness with a witness join token, or renew a witness certificate. No access token required.",
		},
		{method: http.MethodDelete, path: "/odb/witnesses/{name}", role: odb.Admin, id: "removeWitness", summary: "Remove a witness from the replicated ODB by name or ID.", handle: a.removeWitness},
		{method: get, path: "/join-tokens", role: odb.Admin, id: "listJoinTokens", summary: "List join tokens, without their secrets.", answer: api.List[odb.JoinToken]{}, handle: a.listJoinTokens},
		{method: post, path: "/join-tokens", effect: mutating, role: odb.Admin, id: "createJoinToken", summary: "Create a join token. The secret is returned only in this response.", status: http.StatusCreated, body: api.CreateJoinToken{}, answer: api.NewJoinToken{}, handle: a.createJoinToken},
		{method: http.MethodDelete, path: "/join-tokens/{id}", role: odb.Admin, id: "deleteJoinToken", summary: "Revoke a join token.", handle: a.deleteJoinToken},
		{method: get, path: "/join-requests", role: odb.Admin, id: "listJoinRequests", summary: "List pending join requests.", answer: api.List[api.WaitingBox]{}, handle: a.listJoinRequests},
		{method: post, path: "/join-requests/{id}", effect: mutating, role: odb.Admin, id: "decideJoin", summary: "Approve or deny a join request.", body: api.DecideJoin{}, handle: a.decideJoin},
	}
}

func (a *API) commitToJoin(c *endpoint.Call) (any, error) {
	in, err := decode[api.JoinCommit](c)
	if err != nil {
		return nil, err
	}
	if wait := a.guard.wait(addrKey(c.Addr())); wait > 0 {
		a.counters.refused("throttled")
		return nil, tooMany(wait)
	}
	return orError(a.cfg.Joins.Commit(c.Context(), in))
}

// join lets a box in. Whoever guesses secrets has to wait.
func (a *API) join(c *endpoint.Call) (any, error) {
	in, err := decode[api.JoinAsk](c)
	if err != nil {
		return nil, err
	}
	key := addrKey(c.Addr())
	if wait := a.guard.wait(key); wait > 0 {
		a.counters.refused("throttled")
		return nil, tooMany(wait)
	}
	if err := a.checkJoinToken(c.Context(), in.Token); err != nil {
		return nil, err
	}
	out, err := a.cfg.Joins.Join(c.Context(), in, c.Addr())
	if err != nil {
		if odb.KindOf(err) == odb.Denied {
			a.guard.failed(key)
			a.counters.refused("join")
		}
		return nil, err
	}
	c.Caller.Account = "node " + odb.CleanName(in.Name)
	if out.Bundle != nil {
		c.About("node", odb.CleanName(in.Name))
		a.noteUse(c, in.Token)
		c.Audit("node joined", "token", in.Token)
	}
	return out, nil
}

// joinAsWitness lets a witness in. Whoever guesses secrets has to wait.
func (a *API) joinAsWitness(c *endpoint.Call) (any, error) {
	in, err := decode[api.WitnessAsk](c)
	if err != nil {
		return nil, err
	}
	key := addrKey(c.Addr())
	if wait := a.guard.wait(key); wait > 0 {
		a.counters.refused("throttled")
		return nil, tooMany(wait)
	}
	if err := a.checkJoinToken(c.Context(), in.Token); err != nil {
		return nil, err
	}
	out, err := a.cfg.Joins.Witness(c.Context(), in)
	if err != nil {
		if odb.KindOf(err) == odb.Denied {
			a.guard.failed(key)
			a.counters.refused("join")
		}
		return nil, err
	}
	if in.Token != "" {
		c.Caller.Account = "witness " + odb.CleanName(in.Name)
		a.noteUse(c, in.Token)
		c.Audit("witness joined", "token", in.Token)
	}
	return out, nil
}

func (a *API) removeWitness(c *endpoint.Call) (any, error) {
	if err := a.cfg.Joins.RemoveWitness(c.Context(), c.Param("name")); err != nil {
		return nil, err
	}
	c.Audit("witness removed", "witness", c.Param("name"))
	return nil, nil
}

func (a *API) listJoinTokens(c *endpoint.Call) (any, error) {
	all, err := a.cfg.Store.ListJoinTokens(c.Context())
	if err != nil {
		return nil, err
	}
	return api.List[odb.JoinToken]{Items: append([]odb.JoinToken{}, all...)}, nil
}

func (a *API) createJoinToken(c *endpoint.Call) (any, error) {
	in, err := decode[api.CreateJoinToken](c)
	if err != nil {
		return nil, err
	}
	life := time.Duration(in.TTLSeconds) * time.Second
	if life == 0 {
		life = usualJoinTokenLife
	}
	if in.Uses == 0 {
		in.Uses = 1
	}
	var faults odb.Faults
	if life < time.Minute || life > longestJoinTokenLife {
		faults.Add("/ttl_seconds", "%d is out of range; use 60 to %d", in.TTLSeconds, int64(longestJoinTokenLife/time.Second))
	}
	if in.Witness && in.Approve {
		faults.Add("/approve", "does not apply to a witness, which needs only its token")
	}
	if err := faults.Err("create join token", ""); err != nil {
		return nil, err
	}
	id, hash, text, err := a.cfg.Joins.Token(in.Witness)
	if err != nil {
		return nil, err
	}
	p := odb.JoinToken{
		ID: id, Hash: hash, Uses: in.Uses, Left: in.Uses, Approve: in.Approve, By: c.Caller.Account, Note: in.Note,
		Created: a.cfg.Now().UTC(), Expires: a.cfg.Now().Add(life).UTC(),
	}
	if err := a.issue(c, id, func(ctx context.Context) error { return a.cfg.Store.CreateJoinToken(ctx, p) }); err != nil {
		return nil, err
	}
	c.Audit("join token created", "token", id, "uses", in.Uses, "approve", in.Approve)
	return api.NewJoinToken{JoinToken: p, Token: text}, nil
}

func (a *API) deleteJoinToken(c *endpoint.Call) (any, error) {
	if err := a.cfg.Store.DeleteJoinToken(c.Context(), c.Param("id")); err != nil {
		return nil, err
	}
	c.Audit("join token revoked", "token", c.Param("id"))
	return nil, nil
}

func (a *API) listJoinRequests(c *endpoint.Call) (any, error) {
	all, err := a.cfg.Store.ListJoinRequests(c.Context())
	if err != nil {
		return nil, err
	}
	out := api.List[api.WaitingBox]{Items: []api.WaitingBox{}}
	for _, r := range all {
		out.Items = append(out.Items, api.WaitingBox{JoinRequest: r})
	}
	return out, nil
}

func (a *API) decideJoin(c *endpoint.Call) (any, error) {
	in, err := decode[api.DecideJoin](c)
	if err != nil {
		return nil, err
	}
	r, err := a.cfg.Store.JoinRequestOf(c.Context(), c.Param("id"))
	if err != nil {
		return nil, err
	}
	if in.Code != "" && onetime.Normalize(in.Code) != onetime.Normalize(r.Code) {
		return nil, endpoint.Reject(http.StatusConflict, api.CodeConflict, "the code of the pending node %s is not %s: it is a different node, or the connection is being intercepted", r.Name, in.Code)
	}
	state := odb.JoinRefused
	if in.Approve {
		state = odb.JoinApproved
	}
	if err := a.cfg.Store.DecideJoin(c.Context(), r.ID, state, c.Caller.Account); err != nil {
		return nil, err
	}
	c.About("node", r.Name)
	c.Audit("join "+string(state), "node", r.ID)
	return nil, nil
}
