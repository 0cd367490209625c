package logstore

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/wire/logapi"
	"signalbox.internal/odb"
)

// Limits on the lines in a response and on the wait for new lines.
const (
	defaultLimit = 500
	maxLimit     = 5000
	maxWait      = 20 * time.Second
)

// Reader presents the logs of all nodes as one. It is safe for concurrent use.
type Reader struct {
	Store *Store
	Nodes *peer.Nodes
}

// waitRequest asks a node to respond once it has a line with a sequence number above After.
type waitRequest struct {
	After uint64 `json:"after"`
}

// Handle registers the routes that other nodes call.
func (r *Reader) Handle(mux *http.ServeMux) {
	mux.HandleFunc("POST /logs", peer.Take(func(_ context.Context, q searchRequest) (searchResult, error) { return r.Store.search(q), nil }))
	mux.HandleFunc("POST /logs/wait", peer.Take(func(ctx context.Context, w waitRequest) (struct{}, error) {
		r.wait(ctx, w.After)
		return struct{}{}, nil
	}))
}

// wait blocks until this node has a line whose sequence number is greater than afterSeq, maxWait elapses
// or ctx is canceled.
func (r *Reader) wait(ctx context.Context, afterSeq uint64) {
	timeout := time.NewTimer(maxWait)
	defer timeout.Stop()
	select {
	case <-r.Store.notifyOnAppend(afterSeq):
	case <-timeout.C:
	case <-ctx.Done():
	}
}

// Lines runs a query on all nodes, or on the one that q names.
func (r *Reader) Lines(ctx context.Context, q logapi.LogQuery) (logapi.LogLines, error) {
	position, err := startCursor(q)
	if err != nil {
		return logapi.LogLines{}, err
	}
	if q.Node != "" {
		if _, ok := r.Nodes.View(q.Node); !ok {
			return logapi.LogLines{}, odb.Errorf(odb.NotFound, "read logs", "", "node %s not found", q.Node)
		}
	}
	out := r.query(ctx, q, position)
	if len(out.Items) > 0 || out.More || !q.Wait || q.After == "" {
		return out, nil
	}
	ctx, cancel := context.WithTimeout(ctx, maxWait)
	defer cancel()
	for ctx.Err() == nil && len(out.Items) == 0 && !out.More {
		position, _ = parseCursor(out.Cursor, false) // encoded by query, so it is valid
		r.waitForAny(ctx, q.Node, position)
		out = r.query(context.WithoutCancel(ctx), q, position)
	}
	return out, nil
}

// startCursor returns the cursor in q.After or q.Before, which are mutually exclusive.
func startCursor(q logapi.LogQuery) (cursor, error) {
	switch {
	case q.After != "" && q.Before != "":
		return cursor{}, odb.Errorf(odb.Invalid, "read logs", "", "after and before are mutually exclusive")
	case q.After != "":
		return parseCursor(q.After, false)
	case q.Before != "":
		return parseCursor(q.Before, true)
	}
	return cursor{}, nil
}

// waitForAny blocks until a selected node has a line after position, or ctx is canceled. node is a name,
// an ID, or empty for all nodes.
func (r *Reader) waitForAny(ctx context.Context, node string, position cursor) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	waitLocal := func(ctx context.Context, v member.View) {
		r.wait(ctx, position.Nodes[v.ID])
		cancel()
	}
	peer.Each(ctx, r.Nodes, func(ctx context.Context) (struct{}, error) {
		for _, v := range r.Nodes.Views() {
			if v.Local && matchesNode(v, node) {
				waitLocal(ctx, v)
			}
		}
		return struct{}{}, nil
	}, func(ctx context.Context, v member.View) (struct{}, error) {
		if !matchesNode(v, node) {
			return struct{}{}, nil
		}
		err := r.Nodes.Ask(ctx, v, "/logs/wait", waitRequest{position.Nodes[v.ID]}, nil)
		if err == nil {
			cancel()
		}
		return struct{}{}, err
	})
}

// matchesNode reports whether a node filter, which is a name, an ID or empty for any node, selects v.
func matchesNode(v member.View, node string) bool {
	return node == "" || v.Name == node || v.ID == node
}

// query queries the nodes once and merges their results.
func (r *Reader) query(ctx context.Context, q logapi.LogQuery, position cursor) logapi.LogLines {
	limit := min(cmp.Or(max(q.Limit, 0), defaultLimit), maxLimit)
	forward := q.After != "" || q.Oldest
	ctx, cancel := context.WithTimeout(ctx, peer.Patience)
	defer cancel()
	requestTo := func(v member.View) searchRequest {
		return requestFor(q, position, v.ID, limit, forward)
	}
	var all []*nodeResult
	out := logapi.LogLines{Items: []logapi.LogLine{}, Coverage: api.Coverage{Missing: []string{}}}
	for _, reply := range r.queryNodes(ctx, q.Node, requestTo) {
		out.Coverage.Of++
		if reply.Err != nil {
			out.Coverage.Missing = append(out.Coverage.Missing, reply.Node.Name)
			continue
		}
		out.Coverage.Nodes++
		all = append(all, &nodeResult{id: reply.Node.ID, name: reply.Node.Name, searchResult: reply.Answer})
	}
	lines, more := merge(all, limit, forward)
	out.Items = append(out.Items, lines...)
	if forward {
		out.More = more
		out.Cursor = nextCursor(position, q.From, all).encode()
		return out
	}
	slices.Reverse(out.Items)
	start := q.From
	if more {
		start = q.To
		if len(out.Items) > 0 {
			start = out.Items[0].At
		}
		out.Older = olderCursor(position, start, all).encode()
	}
	if q.Before == "" {
		for _, t := range all {
			t.consumed = len(t.Lines)
		}
		out.Cursor = nextCursor(position, start, all).encode()
	}
	return out
}

// queryNodes sends a search request, built by requestTo, to each node that matches nodeFilter; see
// matchesNode.
func (r *Reader) queryNodes(ctx context.Context, nodeFilter string, requestTo func(member.View) searchRequest) []peer.Reply[searchResult] {
	var self member.View
	for _, v := range r.Nodes.Views() {
		if v.Local {
			self = v
		}
	}
	all := peer.Each(ctx, r.Nodes, func(context.Context) (searchResult, error) {
		if !matchesNode(self, nodeFilter) {
			return searchResult{}, nil
		}
		return r.Store.search(requestTo(self)), nil
	}, func(ctx context.Context, v member.View) (out searchResult, err error) {
		if matchesNode(v, nodeFilter) {
			err = r.Nodes.Ask(ctx, v, "/logs", requestTo(v), &out)
		}
		return out, err
	})
	return slices.DeleteFunc(all, func(r peer.Reply[searchResult]) bool { return !matchesNode(r.Node, nodeFilter) })
}

// requestFor returns the request for one node. A node that is not in the cursor is positioned by
// time.
func requestFor(q logapi.LogQuery, position cursor, nodeID string, limit int, forward bool) searchRequest {
	out := searchRequest{
		CID: q.CID, Level: q.Level, Component: q.Component, Service: q.Service, Search: q.Search, From: q.From, To: q.To, Limit: limit, Forward: forward,
	}
	switch n, known := position.Nodes[nodeID]; {
	case q.After != "" && known:
		out.After = n
	case q.After != "" && position.At.After(q.From):
		out.From = position.At
	case q.Before != "" && known:
		out.Before = n
	case q.Before != "":
		out.To = position.At
	}
	return out
}

// nextCursor returns the cursor for the page of lines newer than results. If there is no previous cursor, a
// node that did not respond is later read from fallbackTime onward.
func nextCursor(previous cursor, fallbackTime time.Time, results []*nodeResult) cursor {
	out := cursor{At: previous.At, Nodes: map[string]uint64{}}
	if previous.Nodes == nil {
		out.At = fallbackTime
	}
	maps.Copy(out.Nodes, previous.Nodes)
	for _, t := range results {
		out.Nodes[t.id] = t.forwardPosition()
	}
	return out
}

// olderCursor returns the cursor for the page of lines older than results. A node that is in neither previous
// nor results is later read from fallbackTime backward.
func olderCursor(previous cursor, fallbackTime time.Time, results []*nodeResult) cursor {
	out := cursor{Back: true, At: fallbackTime, Nodes: map[string]uint64{}}
	maps.Copy(out.Nodes, previous.Nodes)
	for _, t := range results {
		out.Nodes[t.id] = t.backwardPosition()
	}
	return out
}
