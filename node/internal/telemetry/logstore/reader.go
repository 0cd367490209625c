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
	"signalbox.internal/odb"
)

// How many lines an answer has, and how long it waits for one.
const (
	usualLines  = 500
	mostLines   = 5000
	longestWait = 20 * time.Second
)

// Reader shows the books of all nodes as one log. Any number of goroutines may use it.
type Reader struct {
	Book  *Book
	Nodes *peer.Nodes
}

// waiting asks a node to answer when it has a line above a number.
type waiting struct {
	After uint64 `json:"after"`
}

// Handle answers the other nodes.
func (r *Reader) Handle(mux *http.ServeMux) {
	mux.HandleFunc("POST /logs", peer.Take(func(_ context.Context, q question) (answer, error) { return r.Book.find(q), nil }))
	mux.HandleFunc("POST /logs/wait", peer.Take(func(ctx context.Context, w waiting) (struct{}, error) {
		r.wait(ctx, w.After)
		return struct{}{}, nil
	}))
}

// wait returns when this node has a line above a number, after longestWait, or when ctx ends.
func (r *Reader) wait(ctx context.Context, after uint64) {
	late := time.NewTimer(longestWait)
	defer late.Stop()
	select {
	case <-r.Book.changed(after):
	case <-late.C:
	case <-ctx.Done():
	}
}

// Lines answers a query for all nodes, or for one.
func (r *Reader) Lines(ctx context.Context, q api.LogQuery) (api.LogLines, error) {
	at, err := place(q)
	if err != nil {
		return api.LogLines{}, err
	}
	if q.Node != "" {
		if _, ok := r.Nodes.View(q.Node); !ok {
			return api.LogLines{}, odb.Errorf(odb.NotFound, "read logs", "", "node %s not found", q.Node)
		}
	}
	ask := func(ctx context.Context) api.LogLines {
		out := r.ask(ctx, q, at)
		// Nodes of earlier releases ignore the service filter.
		out.Items = slices.DeleteFunc(out.Items, func(l api.LogLine) bool { return !isAbout(l, q.Service) })
		return out
	}
	out := ask(ctx)
	if len(out.Items) > 0 || out.More || !q.Wait || q.After == "" {
		return out, nil
	}
	ctx, cancel := context.WithTimeout(ctx, longestWait)
	defer cancel()
	for ctx.Err() == nil && len(out.Items) == 0 && !out.More {
		at, _ = readCursor(out.Cursor, false) // our own
		r.waitForAny(ctx, q.Node, at)
		out = ask(context.WithoutCancel(ctx))
	}
	return out, nil
}

// place reads where a query begins, and checks what it must not mix.
func place(q api.LogQuery) (cursor, error) {
	switch {
	case q.After != "" && q.Before != "":
		return cursor{}, odb.Errorf(odb.Invalid, "read logs", "", "after and before are mutually exclusive")
	case q.After != "":
		return readCursor(q.After, false)
	case q.Before != "":
		return readCursor(q.Before, true)
	}
	return cursor{}, nil
}

// waitForAny returns when a node has a line beyond at, or ctx ends.
func (r *Reader) waitForAny(ctx context.Context, node string, at cursor) {
	ctx, enough := context.WithCancel(ctx)
	defer enough()
	own := func(ctx context.Context, v member.View) {
		r.wait(ctx, at.Nodes[v.ID])
		enough()
	}
	peer.Each(ctx, r.Nodes, func(ctx context.Context) (struct{}, error) {
		for _, v := range r.Nodes.Views() {
			if v.Local && isWanted(v, node) {
				own(ctx, v)
			}
		}
		return struct{}{}, nil
	}, func(ctx context.Context, v member.View) (struct{}, error) {
		if !isWanted(v, node) {
			return struct{}{}, nil
		}
		err := r.Nodes.Ask(ctx, v, "/logs/wait", waiting{at.Nodes[v.ID]}, nil)
		if err == nil {
			enough()
		}
		return struct{}{}, err
	})
}

func isWanted(v member.View, node string) bool { return node == "" || v.Name == node || v.ID == node }

// ask puts one question to the nodes and merges what they tell.
func (r *Reader) ask(ctx context.Context, q api.LogQuery, at cursor) api.LogLines {
	limit := min(cmp.Or(max(q.Limit, 0), usualLines), mostLines)
	onward := q.After != "" || q.Oldest
	ctx, cancel := context.WithTimeout(ctx, peer.Patience)
	defer cancel()
	questionTo := func(v member.View) question {
		return questionOf(q, at, v.ID, limit, onward)
	}
	var all []*told
	out := api.LogLines{Items: []api.LogLine{}, Coverage: api.Coverage{Missing: []string{}}}
	for _, reply := range r.askEach(ctx, q.Node, questionTo) {
		out.Coverage.Of++
		if reply.Err != nil {
			out.Coverage.Missing = append(out.Coverage.Missing, reply.Node.Name)
			continue
		}
		out.Coverage.Nodes++
		all = append(all, &told{id: reply.Node.ID, name: reply.Node.Name, answer: reply.Answer})
	}
	lines, more := merge(all, limit, onward)
	out.Items = append(out.Items, lines...)
	if onward {
		out.More = more
		out.Cursor = next(at, q.From, all).text()
		return out
	}
	slices.Reverse(out.Items)
	begin := q.From
	if more {
		begin = q.To
		if len(out.Items) > 0 {
			begin = out.Items[0].At
		}
		out.Older = older(at, begin, all).text()
	}
	if q.Before == "" {
		for _, t := range all {
			t.taken = len(t.Lines)
		}
		out.Cursor = next(at, begin, all).text()
	}
	return out
}

// askEach asks the nodes that are wanted, each its own question.
func (r *Reader) askEach(ctx context.Context, node string, q func(member.View) question) []peer.Reply[answer] {
	var self member.View
	for _, v := range r.Nodes.Views() {
		if v.Local {
			self = v
		}
	}
	all := peer.Each(ctx, r.Nodes, func(context.Context) (answer, error) {
		if !isWanted(self, node) {
			return answer{}, nil
		}
		return r.Book.find(q(self)), nil
	}, func(ctx context.Context, v member.View) (out answer, err error) {
		if isWanted(v, node) {
			err = r.Nodes.Ask(ctx, v, "/logs", q(v), &out)
		}
		return out, err
	})
	return slices.DeleteFunc(all, func(r peer.Reply[answer]) bool { return !isWanted(r.Node, node) })
}

// questionOf is what a node is asked. One that the cursor does not know goes by the time.
func questionOf(q api.LogQuery, at cursor, id string, limit int, onward bool) question {
	out := question{
		CID: q.CID, Level: q.Level, Component: q.Component, Service: q.Service, Search: q.Search, From: q.From, To: q.To, Limit: limit, Onward: onward,
	}
	switch n, known := at.Nodes[id]; {
	case q.After != "" && known:
		out.After = n
	case q.After != "" && at.At.After(q.From):
		out.From = at.At
	case q.Before != "" && known:
		out.Before = n
	case q.Before != "":
		out.To = at.At
	}
	return out
}

// next is where the following answer goes on.
func next(at cursor, begin time.Time, all []*told) cursor {
	out := cursor{At: at.At, Nodes: map[string]uint64{}}
	if at.Nodes == nil {
		out.At = begin
	}
	maps.Copy(out.Nodes, at.Nodes)
	for _, t := range all {
		out.Nodes[t.id] = t.reached()
	}
	return out
}

// older is where the lines before the ones of an answer are.
func older(at cursor, begin time.Time, all []*told) cursor {
	out := cursor{Back: true, At: begin, Nodes: map[string]uint64{}}
	maps.Copy(out.Nodes, at.Nodes)
	for _, t := range all {
		out.Nodes[t.id] = t.rest()
	}
	return out
}
