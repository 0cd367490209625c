package todo

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

// maxMessagesRead is how many messages of a service are compared with its unknown outcomes.
const maxMessagesRead = 1000

var repeatedRequest = message.Template{
	Code: "response_lost_repeatedly",
	Text: "a request to {connection} got no response, and its message was attempted {count} times, so the request may have arrived several times",
}

// addFailedMessages adds one item for each failure group. It omits the messages that settling an outcome resends.
func (l *listing) addFailedMessages(ctx context.Context) error {
	groups := l.FailureGroups(ctx)
	l.addGapOf(groups)
	byService := map[string][]messageapi.FailureGroup{}
	for _, g := range groups.Items {
		byService[g.Sample.Service] = append(byService[g.Sample.Service], g)
	}
	unknown, _ := l.unknown() //nolint:errcheck // addOutcomes reports it
	l.stopped = l.stoppedQueues(ctx, groups.Items)
	for name, ofService := range byService {
		var byCause map[string][]messageapi.Message
		if !samplesSuffice(ofService, unknown) {
			read, err := l.readMessages(ctx, name)
			if err != nil {
				return err
			}
			byCause = read
		}
		for _, g := range ofService {
			l.addFailureGroup(ctx, g, byCause[g.Cause], unknown)
		}
	}
	return nil
}

func (l *listing) addGapOf(groups messageapi.FailureGroups) {
	listed := 0
	for _, g := range groups.Items {
		listed += g.Count
	}
	gap := todoapi.TodoGap{Source: todoapi.SourceMessages, Nodes: groups.Coverage.Missing}
	switch {
	case len(gap.Nodes) > 0:
		gap.Detail = "no response from " + strings.Join(gap.Nodes, ", ")
	case groups.Partial:
		gap.Detail = "not all failed messages could be counted in time"
	case listed < groups.Total:
		gap.Detail = "only the largest groups of failed messages are listed"
	default:
		return
	}
	l.addGap(gap)
}

// samplesSuffice reports whether a service's messages that wait for an outcome are exactly the groups whose
// sample does.
func samplesSuffice(groups []messageapi.FailureGroup, unknown outcomes.Unknown) bool {
	expected := unknown.CountMessages(groups[0].Sample.Service)
	waiting, single := 0, true
	for _, g := range groups {
		single = single && g.Count == 1
		if unknown.Holds(g.Sample) {
			waiting += g.Count
		}
	}
	return single || expected == 0 || waiting == expected
}

// readMessages returns the newest unresolved messages of a service by cause.
func (l *listing) readMessages(ctx context.Context, name string) (map[string][]messageapi.Message, error) {
	page, err := l.ListMessages(ctx, messageapi.MessageQuery{Service: name, Unresolved: true, Limit: maxMessagesRead}, l.permission)
	byCause := map[string][]messageapi.Message{}
	for _, m := range page.Items {
		byCause[m.Cause] = append(byCause[m.Cause], m)
	}
	return byCause, err
}

// addFailureGroup adds the messages of g that wait for no outcome. Those that were not read count like its sample.
func (l *listing) addFailureGroup(ctx context.Context, g messageapi.FailureGroup, read []messageapi.Message, unknown outcomes.Unknown) {
	own := slices.DeleteFunc(slices.Clone(read), unknown.Holds)
	count := len(own)
	if !unknown.Holds(g.Sample) {
		count += max(g.Count-len(read), 0)
	}
	if count == 0 {
		return
	}
	item := todoapi.TodoItem{
		Kind:    todoapi.KindFailedMessages,
		Subject: cmp.Or(g.Sample.Service, g.Sample.Channel, l.Cluster),
		Count:   int64(count),
		Since:   g.First,
		Action:  actionFor(g.Sample),
		Detail:  g.Sample.Error,
		Service: g.Sample.Service,
		Failure: &g,
	}
	if count < g.Count {
		item.Messages = own[:min(len(own), todoapi.MaxEntries)]
	}
	if r := g.Sample.Rejection; r != nil && item.Action == actionForRejected(g.Sample) && l.rejectsFixedRecipient(ctx, item.Service, r.Cause) {
		item.Action = todoapi.ActionEdit
	}
	if g.Sample.Code == todoapi.CodeHeldBack {
		item.Action, item.Reason = todoapi.ActionResend, todoapi.ReasonHeldBack
	}
	if item.Action == todoapi.ActionSettle && g.Sample.Attempt > 1 {
		item.Cause = repeatedRequest.New("connection", g.Sample.Diagnosis.Params["connection"], "count", strconv.Itoa(g.Sample.Attempt)).Cause
	}
	item.Restored = g.Sample.Code == todoapi.CodeRestored
	markRestored(&item, l.restoreTime(todoapi.SourceMessages))
	if g.Sample.Orphaned {
		item.Reason = todoapi.ReasonOrphaned
	}
	if item.Action == todoapi.ActionFix && item.Reason == "" {
		l.markMissingResults(ctx, &item)
	}
	item.Role = roleFor(item.Action)
	l.add(item, g.Cause)
}

// markMissingResults asks for results instead of a fix, if the code has failed after an operator settled its outcome with null.
func (l *listing) markMissingResults(ctx context.Context, item *todoapi.TodoItem) {
	settled, err := l.SettledWithoutResult(ctx, item.Failure.Sample, todoapi.MaxEntries)
	if err != nil {
		l.addGap(todoapi.TodoGap{Source: todoapi.SourceOutcomes, Detail: l.Mask(err.Error())})
	}
	if len(settled) > 0 {
		item.Action, item.Reason, item.Outcomes = todoapi.ActionSettle, todoapi.ReasonNoResult, settled
	}
}

// markLaterRuns asks for a review instead of a resend, which could repeat what another run has delivered. The items
// retain their IDs, to which notifications link.
func markLaterRuns(items []todoapi.TodoItem) {
	for i, item := range items {
		if item.Failure != nil && !item.Failure.LaterRun.IsZero() && !item.Restored && item.Reason != todoapi.ReasonNoResult {
			items[i].Action, items[i].Reason, items[i].Role = todoapi.ActionReview, todoapi.ReasonLaterRun, odb.Operator
		}
	}
}

// actionFor returns what makes a failed message succeed.
func actionFor(m messageapi.Message) string {
	inCode := []string{service.CodeInternal, service.CodeOutput, service.CodeStack, service.CodeMemory, service.CodeOperation, service.CodeArguments}
	inData := []int{http.StatusBadRequest, http.StatusUnprocessableEntity}
	unread := m.Transport == odb.TransportHTTP && m.Service == "" && !m.Input // such as a request that its node only forwarded
	switch {
	case m.Orphaned:
		return todoapi.ActionFix
	case m.Code == todoapi.CodeRestored:
		return todoapi.ActionResend
	case unread:
		return todoapi.ActionDiscard
	case m.Diagnosis.Is(base.CauseConnectionReadOnly): // a setting must change, not the code
		return todoapi.ActionResend
	case m.Diagnosis.Is(base.CauseResponseLost): // also if the service has thrown an error of its own
		return todoapi.ActionSettle
	case slices.Contains(inCode, m.Code):
		return todoapi.ActionFix
	case slices.Contains(inData, m.Status):
		return actionForRejected(m)
	}
	return todoapi.ActionResend
}
