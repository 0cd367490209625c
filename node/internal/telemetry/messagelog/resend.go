package messagelog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

// Outcomes of a resend or discard that was not carried out.
const (
	outcomeSkipped = "skipped"
	outcomeWaiting = "waiting" // not attempted: a dry run, or the request ran out of time
)

// The values of [api.Resend.Version]: call the service's current code, or the code that first
// processed the message.
const (
	versionCurrent  = "now"
	versionOriginal = "then"
)

// maxBulkDuration limits one resend or discard request. Remaining messages need another request.
const maxBulkDuration = 45 * time.Second

// maxBulkMessages is how many messages one request may name.
const maxBulkMessages = 1000

// Resend resends messages sequentially on behalf of a caller. Messages that a query selects are
// resent oldest first.
func (l *Log) Resend(ctx context.Context, in api.Resend, by Caller) (api.ResentMessages, error) {
	const op = "resend messages"
	in.Version = cmp.Or(in.Version, versionCurrent)
	switch {
	case in.Version != versionCurrent && in.Version != versionOriginal:
		return api.ResentMessages{}, odb.Errorf(odb.Invalid, op, "", "version is %.50q; expected now or then", in.Version)
	case (len(in.IDs) > 0) == (in.Query != nil):
		return api.ResentMessages{}, odb.Errorf(odb.Invalid, op, "", "either ids or a query is required")
	case len(in.IDs) > maxBulkMessages:
		return api.ResentMessages{}, odb.Errorf(odb.Invalid, op, "", "got %d ids; the limit is %d", len(in.IDs), maxBulkMessages)
	case len(in.Key) > 100:
		return api.ResentMessages{}, odb.Errorf(odb.Invalid, op, "", "the key is %d bytes; the limit is 100", len(in.Key))
	}
	if in.Edit || in.Input != nil {
		return l.correct(ctx, in, by)
	}
	return l.resendAll(ctx, in, by)
}

// resendAll handles a valid request to resend messages unchanged.
func (l *Log) resendAll(ctx context.Context, in api.Resend, by Caller) (api.ResentMessages, error) {
	out := api.ResentMessages{Items: []api.Resent{}}
	until := time.Now().Add(maxBulkDuration)
	requests := make([]actionRequest, 0, len(in.IDs))
	for _, id := range in.IDs {
		if time.Now().After(until) { // out of time: it is reported as waiting
			requests = append(requests, actionRequest{ID: id})
			continue
		}
		named, err := l.requestsFor(ctx, id)
		if err != nil {
			return out, err
		}
		requests = append(requests, named...)
	}
	if in.Query != nil {
		found, err := l.selectMessages(ctx, *in.Query, by)
		if err != nil {
			return out, err
		}
		out.Next, out.Coverage = found.Next, found.Coverage
		if in.Query.Transport != transportWorkflow { // otherwise, each is skipped with the reason
			found.Items = slices.DeleteFunc(found.Items, func(m api.Message) bool { return m.Transport == transportWorkflow })
		}
		requests = l.resendRequests(ctx, found.Items)
	}
	for i, req := range requests {
		if ctx.Err() != nil || time.Now().After(until) {
			for _, rest := range requests[i:] {
				out.Items = append(out.Items, api.Resent{ID: rest.ID, Outcome: outcomeWaiting})
			}
			break
		}
		req.Key, req.Version, req.DryRun, req.By = in.Key, in.Version, in.DryRun, by.Account
		req.Bulk = in.Query != nil
		req.SkipResolved = req.SkipResolved || in.SkipResolved
		if result := l.routeResend(ctx, req); !result.AlreadyResolved || result.Resolved && in.Query == nil {
			out.Items = append(out.Items, result.Resent)
		}
	}
	if in.Query == nil {
		out.Coverage = l.nodeCoverage()
	}
	return out, nil
}

// requestsFor builds the resend requests for id: one if id is a message ID, or one per failed message if it is
// a correlation ID.
func (l *Log) requestsFor(ctx context.Context, id string) ([]actionRequest, error) {
	if l.isMessageID(id) {
		return []actionRequest{{ID: id}}, nil
	}
	if id == "" { // an empty filter would select every message
		return []actionRequest{{}}, nil
	}
	found, err := l.selectMessages(ctx, api.MessageQuery{CID: id, Outcome: []string{outcomes[outcomeFailed], outcomes[outcomeRefused]}}, Caller{})
	if err != nil {
		return nil, err
	}
	found.Items = slices.DeleteFunc(found.Items, func(m api.Message) bool {
		return m.Outcome == outcomes[outcomeRefused] && repliesToSender(m.Transport) && m.Resent+m.DeadLetter == ""
	})
	if requests := l.resendRequests(ctx, found.Items); len(requests) > 0 {
		return requests, nil
	}
	return []actionRequest{{ID: id}}, nil // fails with a not-found error
}

// isMessageID distinguishes a message ID from a correlation ID.
func (l *Log) isMessageID(id string) bool {
	_, tag, err := parseID(id)
	return err == nil && (l.isNodeTag(tag) || isDeadLetterID(id))
}

// isNodeTag reports whether tag is the [nodeTag] of a cluster member. This distinguishes a message ID from a
// correlation ID that happens to have the same format.
func (l *Log) isNodeTag(tag string) bool {
	for _, v := range l.cfg.Nodes.Views() {
		if nodeTag(v.ID) == tag {
			return true
		}
	}
	return tag == l.tag
}

// resendRequests builds a resend request, with SkipResolved set, for each message. Earlier releases stored
// resends and retried job attempts as separate messages; those get no request.
func (l *Log) resendRequests(ctx context.Context, messages []api.Message) (requests []actionRequest) {
	for _, m := range messages {
		if m.Identity != m.ID || m.Resent == "" && !l.wasRetried(ctx, m) {
			requests = append(requests, actionRequest{ID: m.ID, SkipResolved: true})
		}
	}
	return requests
}

// nodeCoverage reports which nodes are available, so that a result can name the nodes whose messages it
// lacks.
func (l *Log) nodeCoverage() api.Coverage {
	c := api.Coverage{Missing: []string{}}
	for _, v := range l.cfg.Nodes.Views() {
		c.Of++
		if v.Local || v.State == cluster.Up {
			c.Nodes++
		} else {
			c.Missing = append(c.Missing, v.Name)
		}
	}
	return c
}

// selectMessages returns a page of the messages that a bulk action applies to. It excludes those that
// arrive after the first page; otherwise, messages that fail again would be resent endlessly.
func (l *Log) selectMessages(ctx context.Context, q api.MessageQuery, by Caller) (api.Messages, error) {
	byDefault := len(q.Outcome) == 0 && !q.Unresolved
	if byDefault {
		q.Outcome = []string{outcomes[outcomeFailed], outcomes[outcomeRefused]}
	}
	after, end, _ := strings.Cut(q.After, "~")
	q.After = after
	all, err := newListQuery(q, by.Content)
	if err != nil {
		return api.Messages{}, err
	}
	all.omitRetriedBySender = byDefault
	if us, err := strconv.ParseInt(end, 36, 64); err == nil {
		q.To = time.UnixMicro(us)
	} else if q.To.IsZero() {
		if q.To, err = l.selectionEndTime(ctx, all); err != nil {
			return api.Messages{}, err
		}
	}
	all.MessageQuery, all.Oldest = q, true
	found, err := l.messages(ctx, all)
	if found.Next != "" {
		found.Next += "~" + strconv.FormatInt(q.To.UnixMicro(), 36)
	}
	return found, err
}

// selectionEndTime returns a time after every message that currently matches q. The current time is not always
// late enough: a node whose clock was ahead may have stored messages with future timestamps.
func (l *Log) selectionEndTime(ctx context.Context, q listQuery) (time.Time, error) {
	now := l.cfg.Now()
	q.MessageQuery.From, q.After, q.Limit = instant.Latest(q.MessageQuery.From, now), "", 1
	for {
		newest, err := l.messages(ctx, q)
		if len(newest.Items) > 0 {
			return newest.Items[0].At.Add(time.Microsecond), err
		}
		if q.After = newest.Next; q.After == "" || err != nil {
			return now, err
		}
	}
}

// wasRetried reports whether m is a job attempt that was followed by another attempt. It is needed for
// messages that an earlier release stored without a run ID. A job run has the correlation ID of its last
// attempt, so m was retried if no run has m's correlation ID.
func (l *Log) wasRetried(ctx context.Context, m api.Message) bool {
	if m.Transport != transportScheduler || m.Attempt == 0 {
		return false
	}
	runs, err := odb.RunsWithCID(ctx, l.cfg.Runs, m.CID)
	return err == nil && len(runs) == 0
}

// actionRequest asks the node that stores a message to resend or discard it.
type actionRequest struct {
	ID           string `json:"id"`
	Key          string `json:"key"` // idempotency key
	SkipResolved bool   `json:"once"`
	Version      string `json:"version"` // versionCurrent or versionOriginal
	DryRun       bool   `json:"dry_run"`
	By           string `json:"by"`             // the requesting account
	Forwarded    bool   `json:"forwarded"`      // ID is already the attempt to act on; do not forward again
	Bulk         bool   `json:"bulk,omitempty"` // a query has selected the message

	Correction *correctionRequest `json:"correction,omitempty"` // only for correctPath

	Result *api.Resent `json:"result,omitempty"` // of a dead letter's resend or discard, to store with its attempt
}

// resendResponse is the result of a resend request.
type resendResponse struct {
	api.Resent
	AlreadyResolved bool `json:"before"` // not resent: it was resolved and the request set SkipResolved
}

// routeResend routes a resend request to the node that stores the message. Dead letters are in the ODB, so it
// resends those itself.
func (l *Log) routeResend(ctx context.Context, req actionRequest) resendResponse {
	if key, ok := deadLetterKey(req.ID); ok {
		return l.resendDeadLetter(ctx, key, req)
	}
	path := "/messages/resend"
	if req.Correction != nil {
		path = correctPath
	}
	out, err := runOnOwnerNode(ctx, l, path, req, l.localResend)
	if err != nil {
		out = resendResponse{Resent: api.Resent{Outcome: outcomeSkipped, Error: err.Error()}}
	}
	out.ID = req.ID
	return out
}

// localResend handles a resend request for an attempt that this node stores. It resends the message at
// most once per idempotency key.
func (l *Log) localResend(ctx context.Context, req actionRequest) (resendResponse, error) {
	out := resendResponse{Resent: api.Resent{ID: req.ID, Outcome: outcomeSkipped}}
	t, err := l.loadTarget(ctx, req.ID)
	if err != nil {
		out.Error = err.Error()
		return out, nil
	}
	if t.actOnID != req.ID && !req.Forwarded {
		req.ID, req.Forwarded = t.actOnID, true
		return l.routeResend(ctx, req), nil
	}
	if t.summary.DeadLetterKey != "" && !t.message.Resolved {
		return l.resendDeadLetter(ctx, t.summary.DeadLetterKey, req), nil
	}
	earlier, unlock, err := l.lockTarget(t)
	defer func() { unlock() }()
	if same := earlier[req.Key]; same.CID != "" {
		return resendResponse{Resent: same.Resent}, nil
	}
	out.Was, out.Service, out.Resolved = t.cid, t.summary.Service, t.skipReason() != ""
	if req.DryRun {
		out.Message = &t.message
	}
	switch {
	case err != nil:
	case req.SkipResolved && (t.message.Resolved || earlier.resolution() != nil): // a successful message is repeated once, too
		out.AlreadyResolved, err = true, errors.New(t.skipReason())
	case !req.DryRun && (l.isBatched(t) || l.isLongStream(t)):
		release := unlock
		unlock = func() {}
		err = l.resendInBackground(ctx, t, req, &out.Resent, release)
	default:
		err = l.resendLocked(ctx, t, req, &out.Resent)
	}
	if err != nil {
		out.Outcome, out.CID, out.Error, out.Editable = outcomeSkipped, "", err.Error(), nil
	}
	return out, nil
}

// resendLocked resends t and writes the result to out. If it returns an error, the service was not
// called. The caller holds the lock on t.
func (l *Log) resendLocked(ctx context.Context, t *actionTarget, req actionRequest, out *api.Resent) error {
	correction, err := l.correctionOf(ctx, t, req, out)
	if err != nil {
		return err
	}
	repeats, err := l.checkRepeats(ctx, t.message, req, out)
	if err != nil {
		return err
	}
	r, err := l.prepareResend(ctx, t, trace.NewCID())
	r.warnings = append(r.warnings, repeats...)
	if err != nil {
		out.Warning = t.skipReason()
		return err
	}
	r.warnings = append(r.warnings, l.laterFileWarnings(ctx, t.message, req)...)
	r.correction, out.Warning = correction, strings.Join(r.warnings, "; ")
	if req.DryRun {
		out.Outcome = outcomeWaiting
		return nil
	}
	out.CID = r.call.CID
	out.Error = "the resend was started; signalbox trace " + out.CID + " shows its outcome"
	if err := l.saveActionResult(ctx, t.id, req.Key, req.By, *out); err != nil {
		return fmt.Errorf("it was not resent because the attempt could not be recorded: %w", err)
	}
	ctx = context.WithoutCancel(ctx) // a started resend continues if the client disconnects
	if err = l.send(ctx, r, req.Version == versionOriginal, out); err != nil {
		out.CID, out.Error = "", err.Error() // frees the key
	}
	out.Warning = strings.Join(r.warnings, "; ")
	if err := l.saveActionResult(ctx, t.id, req.Key, req.By, *out); err != nil {
		l.cfg.Log.WarnContext(ctx, "cannot record outcome of resent message", "cid", out.CID, "error", err)
	}
	l.failures.recheck(t.message.Identity)
	return err
}

// checkRepeats returns what a resend of m may do a second time, and marks out accordingly. After an error,
// m must not be resent.
func (l *Log) checkRepeats(ctx context.Context, m api.Message, req actionRequest, out *api.Resent) ([]string, error) {
	if l.cfg.CheckResend == nil {
		return nil, nil
	}
	warning, err := l.cfg.CheckResend(ctx, m, req.Bulk)
	if warning == "" {
		return nil, err
	}
	out.MayRepeat = true
	return []string{warning}, err
}
