package messagelog

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"signalbox.internal/node/api"
)

// Trace returns the messages and spans that all nodes stored for a correlation ID.
func (l *Log) Trace(ctx context.Context, cid string) (api.Trace, error) {
	replies, coverage := queryAllNodes(ctx, l, "/messages/trace", api.MessageQuery{CID: cid}, l.localTrace)
	out := api.Trace{CID: cid, Messages: []api.Message{}, Spans: []api.Span{}, Coverage: coverage}
	for _, r := range replies {
		out.Messages = append(out.Messages, r.Answer.Messages...)
		out.Spans = append(out.Spans, r.Answer.Spans...)
		out.Missing += r.Answer.Missing
	}
	if l.cfg.DeadLetters != nil && cid != "" { // a dead letter outlives its trace
		rows, _, _ := l.deadLetterPage(ctx, listQuery{MessageQuery: api.MessageQuery{CID: cid, Limit: maxTraceMessages}})
		out.Messages = append(out.Messages, slices.DeleteFunc(rows, func(letter api.Message) bool {
			return slices.ContainsFunc(out.Messages, func(m api.Message) bool { return m.DeadLetter == letter.DeadLetter })
		})...)
	}
	l.setLifecycles(ctx, out.Messages, listQuery{}, &out.Coverage)
	l.AddGone(ctx, api.MessageQuery{}, &out.Coverage)
	slices.SortStableFunc(out.Messages, func(a, b api.Message) int { return cmp.Or(a.At.Compare(b.At), strings.Compare(a.ID, b.ID)) })
	slices.SortStableFunc(out.Spans, func(a, b api.Span) int { return a.Start.Compare(b.Start) })
	present := map[string]bool{}
	for i := range out.Spans {
		s := &out.Spans[i]
		s.ID = cmp.Or(s.ID, s.Message) // an integration's records are stored without a span ID
		present[s.ID] = true
	}
	for i := range out.Spans { // an external caller has no span here
		if !present[out.Spans[i].Parent] {
			out.Spans[i].Parent = ""
		}
	}
	return out, nil
}
