package joinadmin

import (
	"context"
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/release"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/platform/onetime"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/odb"
)

// What a join token may be.
const (
	usualJoinTokenLife   = time.Hour
	longestJoinTokenLife = 30 * 24 * time.Hour
)

func (h Handlers) commitToJoin(c *endpoint.Call, in wire.Body[joinapi.JoinCommit]) (joinapi.JoinSalt, error) {
	if err := h.Access.CheckThrottle(c); err != nil {
		return joinapi.JoinSalt{}, err
	}
	return h.Admission.Commit(c.Context(), in.Body)
}

// join lets a box in. Whoever guesses secrets has to wait.
func (h Handlers) join(c *endpoint.Call, req wire.Body[joinapi.JoinAsk]) (joinapi.JoinAnswer, error) {
	in := req.Body
	if err := h.Access.CheckThrottle(c); err != nil {
		return joinapi.JoinAnswer{}, err
	}
	if err := h.Access.CheckJoinToken(c.Context(), in.Token); err != nil {
		return joinapi.JoinAnswer{}, err
	}
	if err := h.checkRelease(c); err != nil {
		return joinapi.JoinAnswer{}, err
	}
	out, err := h.Admission.Join(c.Context(), in, c.Addr())
	if err != nil {
		if odb.KindOf(err) == odb.Denied {
			h.Access.CountGuess(c, "join")
		}
		return joinapi.JoinAnswer{}, err
	}
	c.Caller.Account = "node " + odb.CleanName(in.Name)
	if out.Bundle != nil {
		if release.IsCurrent(c.Header) {
			h.Admission.AnnounceLevel(c.Context(), in)
		}
		c.About("node", odb.CleanName(in.Name))
		h.Access.NoteUse(c, in.Token)
		c.Audit("node joined", "token", in.Token)
	}
	return out, nil
}

// checkRelease rejects a host with an earlier release once the upgrade is complete. It could not read the cluster's
// data, and its edits would drop the fields that it lacks.
func (h Handlers) checkRelease(c *endpoint.Call) error {
	if release.IsCurrent(c.Header) || h.Upgrading() {
		return nil
	}
	return endpoint.Reject(http.StatusConflict, api.CodeConflict, "the cluster runs a newer release than this host; install Signalbox %s on this host, and join again", release.Current.Version())
}

// joinAsWitness lets a witness in. Whoever guesses secrets has to wait.
func (h Handlers) joinAsWitness(c *endpoint.Call, req wire.Body[joinapi.WitnessAsk]) (joinapi.WitnessAnswer, error) {
	in := req.Body
	if err := h.Access.CheckThrottle(c); err != nil {
		return joinapi.WitnessAnswer{}, err
	}
	if err := h.Access.CheckJoinToken(c.Context(), in.Token); err != nil {
		return joinapi.WitnessAnswer{}, err
	}
	if in.Token != "" {
		if err := h.checkRelease(c); err != nil {
			return joinapi.WitnessAnswer{}, err
		}
	}
	out, err := h.Admission.Witness(c.Context(), in)
	if err != nil {
		if odb.KindOf(err) == odb.Denied {
			h.Access.CountGuess(c, "join")
		}
		return joinapi.WitnessAnswer{}, err
	}
	if in.Token != "" {
		c.Caller.Account = "witness " + odb.CleanName(in.Name)
		h.Access.NoteUse(c, in.Token)
		c.Audit("witness joined", "token", in.Token)
	}
	return out, nil
}

func (h Handlers) removeWitness(c *endpoint.Call, in wire.Name) (wire.None, error) {
	if err := h.Admission.RemoveWitness(c.Context(), in.Name); err != nil {
		return wire.None{}, err
	}
	c.Audit("witness removed", "witness", in.Name)
	return wire.None{}, nil
}

func (h Handlers) listJoinTokens(c *endpoint.Call, _ wire.None) (api.List[odb.JoinToken], error) {
	all, err := c.Env.Store.ListJoinTokens(c.Context())
	if err != nil {
		return api.List[odb.JoinToken]{}, err
	}
	return api.List[odb.JoinToken]{Items: append([]odb.JoinToken{}, all...)}, nil
}

func (h Handlers) createJoinToken(c *endpoint.Call, req wire.Body[joinapi.CreateJoinToken]) (joinapi.NewJoinToken, error) {
	in := req.Body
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
		return joinapi.NewJoinToken{}, err
	}
	id, hash, text, err := h.Admission.Token(in.Witness)
	if err != nil {
		return joinapi.NewJoinToken{}, err
	}
	p := odb.JoinToken{
		ID: id, Hash: hash, Uses: in.Uses, Left: in.Uses, Approve: in.Approve, By: c.Caller.Account, Note: in.Note,
		Created: c.Env.Now().UTC(), Expires: c.Env.Now().Add(life).UTC(),
	}
	if err := h.Access.Issue(c, id, func(ctx context.Context) error { return c.Env.Store.CreateJoinToken(ctx, p) }); err != nil {
		return joinapi.NewJoinToken{}, err
	}
	c.Audit("join token created", "token", id, "uses", in.Uses, "approve", in.Approve)
	return joinapi.NewJoinToken{JoinToken: p, Token: text}, nil
}

func (h Handlers) deleteJoinToken(c *endpoint.Call, in wire.ID) (wire.None, error) {
	if err := c.Env.Store.DeleteJoinToken(c.Context(), in.ID); err != nil {
		return wire.None{}, err
	}
	c.Audit("join token revoked", "token", in.ID)
	return wire.None{}, nil
}

func (h Handlers) listJoinRequests(c *endpoint.Call, _ wire.None) (api.List[joinapi.WaitingBox], error) {
	all, err := c.Env.Store.ListJoinRequests(c.Context())
	if err != nil {
		return api.List[joinapi.WaitingBox]{}, err
	}
	out := api.List[joinapi.WaitingBox]{Items: []joinapi.WaitingBox{}}
	for _, r := range all {
		out.Items = append(out.Items, joinapi.WaitingBox{JoinRequest: r})
	}
	return out, nil
}

func (h Handlers) decideJoin(c *endpoint.Call, req joinapi.DecideJoinInput) (wire.None, error) {
	in := req.Body
	r, err := c.Env.Store.JoinRequestOf(c.Context(), req.ID)
	if err != nil {
		return wire.None{}, err
	}
	if in.Code != "" && onetime.Normalize(in.Code) != onetime.Normalize(r.Code) {
		return wire.None{}, endpoint.Reject(http.StatusConflict, api.CodeConflict, "the code of the pending node %s is not %s: it is a different node, or the connection is being intercepted", r.Name, in.Code)
	}
	state := odb.JoinRefused
	if in.Approve {
		state = odb.JoinApproved
	}
	if err := c.Env.Store.DecideJoin(c.Context(), r.ID, state, c.Caller.Account); err != nil {
		return wire.None{}, err
	}
	c.About("node", r.Name)
	c.Audit("join "+string(state), "node", r.ID)
	return wire.None{}, nil
}
