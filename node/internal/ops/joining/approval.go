package joining

import (
	"context"
	"crypto/subtle"
	"encoding/hex"
	"slices"

	"signalbox.internal/node/internal/storage/credential"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/odb"
)

// joinWithoutToken has a box wait for approval. Both sides make the code of what the box
// was bound to before it heard the salt, so nobody in between can choose keys until two
// codes are equal.
func (a *Admission) joinWithoutToken(ctx context.Context, id string, in joinapi.JoinAsk, addr string) (joinapi.JoinAnswer, error) {
	key := hex.EncodeToString(commitmentTo(in.Request, in.Nonce))
	a.mu.Lock()
	c, ok := a.commitments[key]
	delete(a.commitments, key)
	a.mu.Unlock()
	if !ok {
		return joinapi.JoinAnswer{}, odb.Errorf(odb.Denied, op, in.Name, "this node has no pending join request from the host; start the join again, or use a join token")
	}
	code := codeOf(in.Request, a.cfg.CA(), in.Nonce, c.salt)
	return a.awaitApproval(ctx, odb.JoinRequest{ID: id, Name: in.Name, Code: code, Addr: addr}, in)
}

// awaitApproval has a box wait for an administrator.
func (a *Admission) awaitApproval(ctx context.Context, r odb.JoinRequest, in joinapi.JoinAsk) (joinapi.JoinAnswer, error) {
	if err := a.cfg.Store.AskToJoin(ctx, r, waitAtMost); err != nil {
		return joinapi.JoinAnswer{}, err
	}
	a.mu.Lock()
	if len(a.waiting) > mostCommitments {
		clear(a.waiting) // who waits has to begin anew
	}
	a.waiting[r.ID] = waiter{nonce: in.Nonce, token: in.Token}
	a.mu.Unlock()
	a.cfg.Log.InfoContext(ctx, "join request received; verify its code and approve it", "name", r.Name, "addr", r.Addr, "code", r.Code)
	return joinapi.JoinAnswer{State: odb.JoinWaiting, Code: r.Code}, nil
}

// spent reports whether a box that waits has used a token already, so that one
// that was started again does not need another use.
func (a *Admission) spent(id, token string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	w, waits := a.waiting[id]
	return waits && w.token == token
}

func (a *Admission) forget(id string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.waiting, id)
}

// askedBefore answers a box that asked before: one that is a member gets its bundle
// again when it still holds a good token, one that waits hears how far that is.
func (a *Admission) askedBefore(ctx context.Context, id string, in joinapi.JoinAsk, holdsToken bool) (bool, joinapi.JoinAnswer, error) {
	all, err := a.cfg.Store.ListMembers(ctx)
	if err != nil {
		return false, joinapi.JoinAnswer{}, err
	}
	if holdsToken && slices.ContainsFunc(all, func(m odb.Member) bool { return m.ID == id && m.Removed.IsZero() }) {
		out, err := a.bundle()
		return true, out, err
	}
	a.mu.Lock()
	w, waits := a.waiting[id]
	a.mu.Unlock()
	if !waits || subtle.ConstantTimeCompare(w.nonce, in.Nonce) != 1 {
		return false, joinapi.JoinAnswer{}, nil
	}
	r, err := a.cfg.Store.JoinRequestOf(ctx, id)
	if err != nil {
		if odb.KindOf(err) == odb.NotFound {
			a.forget(id)
		}
		return true, joinapi.JoinAnswer{}, err
	}
	switch r.State {
	case odb.JoinApproved:
		if _, valid, err := credential.Administrator(ctx, a.cfg.Store, r.By); err != nil {
			return true, joinapi.JoinAnswer{}, err
		} else if !valid {
			a.forget(id)
			return true, joinapi.JoinAnswer{}, odb.Errorf(odb.Denied, op, r.Name, "%s approved the request but is no longer an administrator; start the join again", r.By)
		}
		out, err := a.letIn(ctx, id, r.Name, r.By, in.Replace)
		return true, out, err
	case odb.JoinRefused:
		a.forget(id)
		return true, joinapi.JoinAnswer{}, odb.Errorf(odb.Denied, op, r.Name, "%s rejected the request", r.By)
	case odb.JoinWaiting:
	}
	return true, joinapi.JoinAnswer{State: odb.JoinWaiting, Code: r.Code}, nil
}
