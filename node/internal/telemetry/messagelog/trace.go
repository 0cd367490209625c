package messagelog

import (
	"cmp"
	"context"
	"slices"

	"signalbox.internal/node/wire/messageapi"
)

// Trace returns the messages and spans that all nodes stored for a correlation ID.
func (l *Log) Trace(ctx context.Context, cid string) (messageapi.Trace, error) {
	replies, coverage := queryAllNodes(ctx, l, "/messages/trace", messageapi.MessageQuery{CID: cid}, l.localTrace)
	out := messageapi.Trace{CID: cid, Messages: []messageapi.Message{}, Spans: []messageapi.Span{}, Coverage: coverage}
	for _, r := range replies {
		out.Messages = append(out.Messages, r.Answer.Messages...)
		out.Spans = append(out.Spans, r.Answer.Spans...)
		out.Missing += r.Answer.Missing
	}
	if l.cfg.DeadLetters != nil && cid != "" { // a dead letter outlives its trace
		rows, _, _ := l.deadLetterPage(ctx, listQuery{MessageQuery: messageapi.MessageQuery{CID: cid, Limit: maxTraceMessages}})
		out.Messages = append(out.Messages, rows...)
	}
	l.setLifecycles(ctx, out.Messages, listQuery{}, &out.Coverage)
	out.Messages = withoutRepeatedLetters(out.Messages)
	l.addQueueFailures(ctx, out.Messages, "")
	l.AddGone(ctx, messageapi.MessageQuery{}, &out.Coverage)
	slices.SortStableFunc(out.Messages, compareArrival)
	slices.SortStableFunc(out.Spans, func(a, b messageapi.Span) int { return a.Start.Compare(b.Start) })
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
