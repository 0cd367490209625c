package messagelog

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

// Limits of a timeline. It has the newest messages, and the first outgoing calls of each.
const (
	maxTimelineMessages = 200
	maxCallsPerMessage  = 50
)

// Timeline returns every stored attempt and resend of the messages with a business key, their outgoing
// calls, and what each target did with it. key is VALUE or NAME=VALUE.
func (l *Log) Timeline(ctx context.Context, key string) (messageapi.Timeline, error) {
	if key == "" {
		return messageapi.Timeline{}, odb.Errorf(odb.Invalid, "search messages", "", "key is required; pass VALUE or NAME=VALUE, such as order=4711")
	}
	if err := keyFilter(key).check(); err != nil {
		return messageapi.Timeline{}, err
	}
	out := l.timeline(ctx, key)
	out.Scope = l.scopeOf(ctx, listQuery{MessageQuery: messageapi.MessageQuery{Key: key}})
	if len(out.Messages) == 0 {
		out.Scope.Similar = l.similarKeys(ctx, key)
	}
	out.Messages = withoutRepeatedRecords(withoutRepeatedLetters(out.Messages))
	if excess := len(out.Messages) - maxTimelineMessages; excess > 0 {
		omitted := map[string]bool{}
		for _, m := range out.Messages[:excess] {
			omitted[m.ID] = true
		}
		out.Messages, out.More = out.Messages[excess:], true
		out.Calls = slices.DeleteFunc(out.Calls, func(s messageapi.Span) bool { return omitted[s.Message] })
	}
	slices.SortStableFunc(out.Calls, func(a, b messageapi.Span) int { return a.Start.Compare(b.Start) })
	l.AddGone(ctx, messageapi.MessageQuery{}, &out.Coverage)
	return out, nil
}

// timeline collects the attempts and the dead letters with a key, oldest first, and derives what the targets did.
func (l *Log) timeline(ctx context.Context, key string) messageapi.Timeline {
	q := listQuery{MessageQuery: messageapi.MessageQuery{Key: key, Limit: maxTimelineMessages}}
	replies, coverage := queryAllNodes(ctx, l, "/messages/timeline", q, l.localTimeline)
	out := messageapi.Timeline{Key: key, Messages: []messageapi.Message{}, Calls: []messageapi.Span{}, Coverage: coverage}
	for _, r := range replies {
		out.Messages, out.Calls = append(out.Messages, r.Answer.Messages...), append(out.Calls, r.Answer.Calls...)
		out.More = out.More || r.Answer.More
	}
	l.addDeadLetters(ctx, q, &out)
	slices.SortFunc(out.Messages, compareArrival)
	l.setLifecycles(ctx, out.Messages, listQuery{}, &out.Coverage)
	out.Deliveries = deriveDeliveries(out.Messages, l.backlogTest(ctx))
	return out
}

func compareArrival(a, b messageapi.Message) int {
	return cmp.Or(a.At.Compare(b.At), strings.Compare(a.ID, b.ID))
}

// addKeyResults adds what the timeline of a key shows to the first page of a search for it.
func (l *Log) addKeyResults(ctx context.Context, key string, page *messageapi.Messages) {
	found := l.timeline(ctx, key)
	page.Deliveries = found.Deliveries
	if len(found.Messages) == 0 {
		page.Scope.Similar = l.similarKeys(ctx, key)
	}
	for i, m := range page.Items {
		if j := slices.IndexFunc(found.Messages, func(other messageapi.Message) bool { return other.ID == m.ID }); j >= 0 {
			page.Items[i].Targets, page.Items[i].Undelivered = found.Messages[j].Targets, found.Messages[j].Undelivered
		}
	}
}

// addDeadLetters adds the dead letters that match q to a timeline.
func (l *Log) addDeadLetters(ctx context.Context, q listQuery, to *messageapi.Timeline) {
	if l.cfg.DeadLetters == nil {
		return
	}
	letters, last, err := l.deadLetterPage(ctx, q)
	if err != nil && l.cfg.DeadLetters.HasLetters() {
		AddMissing(&to.Coverage, ODBDisplayName)
	}
	to.More = to.More || last != nil
	to.Messages = append(to.Messages, letters...)
}

// localTimeline returns this node's part of a timeline.
func (l *Log) localTimeline(ctx context.Context, q listQuery) (out messageapi.Timeline, err error) {
	l.awaitFlush(ctx)
	l.setIDRange(&q)
	q.stopAt = time.Now().Add(maxScanTime)
	more, _, err := l.store.list(ctx, q, l.newMatcher(q), func(r *record) {
		calls := slices.DeleteFunc(r.spans(l.cfg.Node, l.tag), isOmittedFromTimeline)
		out.Messages = append(out.Messages, l.messageOf(r, keyFilter(q.Key)))
		out.Calls, out.More = append(out.Calls, calls[:min(len(calls), maxCallsPerMessage)]...), out.More || len(calls) > maxCallsPerMessage
	})
	out.More = out.More || more
	return out, err
}

var catalogQuery = regexp.MustCompile(`(?is)^\s*select\b.*\b(pg_attribute|information_schema\.|pragma_(table|index)_|sys\.(columns|indexes)|(all|user)_(tab|ind|cons)_col)`)

// isOmittedFromTimeline reports whether a span says nothing about a key: it is no outgoing call, or it has only read a
// table's structure. The message's trace still has it.
func isOmittedFromTimeline(s messageapi.Span) bool {
	return s.Kind != string(trace.Outgoing) || s.Error == "" && catalogQuery.MatchString(s.Target)
}
