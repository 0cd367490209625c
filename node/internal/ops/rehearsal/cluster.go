package rehearsal

import (
	"context"
	"crypto/rand"
	"errors"
	"net/http"
	"slices"
	"strings"

	"signalbox.internal/cluster"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/wire/rehearsalapi"
	"signalbox.internal/odb"
)

// The paths of the requests between nodes.
const (
	startPath  = "/rehearsals/start"
	reportPath = "/rehearsals/report"
	cancelPath = "/rehearsals/cancel"
)

// report is what a node has of a rehearsal. Header is nil if it does not know the rehearsal.
type report struct {
	Header *header `json:"header"`
	Part   part    `json:"part"`
}

// Handle adds the requests of other nodes to mux.
func (m *Manager) Handle(mux *http.ServeMux) {
	mux.HandleFunc("POST "+startPath, peer.TakeUpTo(maxOrder, func(_ context.Context, o order) (struct{}, error) {
		if o.Header == nil {
			return struct{}{}, errors.New("the request has no header")
		}
		return struct{}{}, m.accept(o)
	}))
	mux.HandleFunc("POST "+reportPath, peer.Take(m.report))
	mux.HandleFunc("POST "+cancelPath, peer.Take(m.cancelPart))
}

// Start starts a rehearsal on all nodes, and returns its state. The caller has checked the user's permissions.
func (m *Manager) Start(ctx context.Context, p Proposal, user User, withoutReads bool) (rehearsalapi.Rehearsal, error) {
	var err error
	if p.Planned, err = p.withVariableUsers(); err != nil {
		return rehearsalapi.Rehearsal{}, odb.Errorf(odb.Invalid, "start rehearsal", "", "%w", err)
	}
	if err := m.cfg.Await(ctx, p.Before.Revision()); err != nil { // the scope depends on the active code
		return rehearsalapi.Rehearsal{}, odb.Errorf(odb.Unavailable, "start rehearsal", "", "this node has not activated revision %d; try again later: %w", p.Before.Revision(), err)
	}
	h := &header{User: user, Scope: scopeOf(ctx, m.cfg, p), Summary: rehearsalapi.Summary{
		ID: strings.ToLower(rand.Text()), StartedBy: user.Actor.Name, Started: m.cfg.Now().UTC(),
		Revision: p.Before.Revision(), Digest: p.Digest, WithoutReads: withoutReads,
	}}
	o := order{Header: h}
	if len(h.Scope.Sources) > 0 {
		h.Nodes, o.Changes, o.Sources = participants(m.cfg.Nodes.Views()), odb.Changes(p.Planned), p.Sources
	}
	if err := m.accept(o); err != nil {
		return rehearsalapi.Rehearsal{}, err
	}
	// Show reports a node that did not accept its part.
	askAll(ctx, m.cfg.Nodes, startPath, o, func(context.Context) (struct{}, error) { return struct{}{}, nil })
	out, _, err := m.Show(ctx, h.Summary.ID)
	if err != nil { // the caller has left, and cannot cancel it without the ID
		m.Cancel(context.WithoutCancel(ctx), h.Summary.ID)
	}
	return out, err
}

// participants returns the nodes that run services. The first is in rotation if any is, and preferably this one.
func participants(views []member.View) (nodes []participant) {
	rank := func(v member.View) int {
		switch {
		case v.State != cluster.Up || v.Rotation != odb.Online:
			return 2
		case v.Local:
			return 0
		}
		return 1
	}
	slices.SortStableFunc(views, func(a, b member.View) int { return rank(a) - rank(b) })
	for _, v := range views {
		if !v.Joining && v.HasRole(config.RoleServer) {
			nodes = append(nodes, participant{ID: v.ID, Name: v.Name})
		}
	}
	return nodes
}

// Show returns the state of a rehearsal and the user who started it. All but its summary is content, which the
// caller must withhold from other users.
func (m *Manager) Show(ctx context.Context, id string) (rehearsalapi.Rehearsal, User, error) {
	replies := askAll(ctx, m.cfg.Nodes, reportPath, id, func(ctx context.Context) (report, error) { return m.report(ctx, id) })
	if err := ctx.Err(); err != nil {
		return rehearsalapi.Rehearsal{}, User{}, err
	}
	i := slices.IndexFunc(replies, func(r peer.Reply[report]) bool { return r.Err == nil && r.Answer.Header != nil })
	if i < 0 {
		return rehearsalapi.Rehearsal{}, User{}, odb.Errorf(odb.NotFound, "find rehearsal", "", "no node has this rehearsal; results expire after an hour or when the nodes restart, so rehearse again")
	}
	h := replies[i].Answer.Header
	local := m.find(id)
	if local == nil { // this node has restarted
		local = &entry{header: h, peers: map[string]part{}}
	}
	parts := make([]part, len(h.Nodes))
	for i, node := range h.Nodes {
		reply := peer.Reply[report]{Err: member.ErrRemoved}
		if at := slices.IndexFunc(replies, func(r peer.Reply[report]) bool { return r.Node.ID == node.ID }); at >= 0 {
			reply = replies[at]
		}
		parts[i] = local.partOf(node, reply)
	}
	out := combine(h, parts)
	for i, d := range out.Differences { // a rule can have become stricter since the comparison
		example := &out.Differences[i].Example
		example.Before, example.After = m.cfg.redact(d.Source, d.Field, example.Before, example.After)
	}
	return out, h.User, nil
}

// partOf returns the part that a node reported. If it reported none, the result is its latest known part, so that
// a difference does not disappear with its node.
func (e *entry) partOf(node participant, reply peer.Reply[report]) part {
	e.mu.Lock()
	defer e.mu.Unlock()
	latest, known := e.peers[node.ID]
	switch {
	case latest.Done:
		return latest
	case reply.Err == nil && reply.Answer.Header != nil && len(reply.Answer.Part.Sources) == len(e.header.Scope.Sources):
		e.peers[node.ID] = reply.Answer.Part
		return reply.Answer.Part
	case !known:
		latest = newPart(e.header.Scope.Sources)
	}
	why := "is down or does not respond"
	if reply.Err == nil {
		why = "has restarted, or was unavailable when the rehearsal started"
	}
	aborted := latest.clone()
	aborted.abort(nodeOmission(node.Name, why))
	return aborted
}

// Cancel stops a rehearsal on all nodes that respond. It has no effect on one that has finished.
func (m *Manager) Cancel(ctx context.Context, id string) {
	askAll(ctx, m.cfg.Nodes, cancelPath, id, func(ctx context.Context) (struct{}, error) { return m.cancelPart(ctx, id) })
}

func (m *Manager) report(_ context.Context, id string) (r report, err error) {
	if e := m.find(id); e != nil {
		r.Header = e.header
		e.update(func(p *part) { r.Part = p.clone() })
	}
	return r, nil
}

// cancelPart cancels this node's part, and waits until it has stopped.
func (m *Manager) cancelPart(ctx context.Context, id string) (struct{}, error) {
	if e := m.find(id); e != nil {
		e.cancel()
		select {
		case <-e.done:
		case <-ctx.Done():
		}
	}
	return struct{}{}, nil
}

// askAll is [peer.AskAll] with a timeout for each node. A node that is up gets more time, because one that is
// only slow must not count as missing.
func askAll[T any](ctx context.Context, nodes *peer.Nodes, path string, in any, own func(context.Context) (T, error)) []peer.Reply[T] {
	ctx, cancel := context.WithTimeout(ctx, peerTimeout)
	defer cancel()
	return peer.Each(ctx, nodes, own, func(ctx context.Context, v member.View) (out T, err error) {
		if v.State != cluster.Up {
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, peer.Patience)
			defer cancel()
		}
		err = nodes.Ask(ctx, v, path, in, &out)
		return out, err
	})
}
