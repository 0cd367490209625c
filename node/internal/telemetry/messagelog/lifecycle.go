package messagelog

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

// historyBatchSize is the maximum number of messages in one [historyQuery].
const historyBatchSize = 200

// histories asks all nodes for the processing attempts of the messages in rows, and returns them by message
// identity, oldest first. It returns every attempt, and sets Matches on those that pass filter. It also fills
// in missing identities in rows, and adds unavailable nodes to coverage.
func (l *Log) histories(ctx context.Context, rows []messageapi.Message, filter listQuery, coverage *api.Coverage) map[string]*history {
	all := map[string]*history{}
	for part := range slices.Chunk(rows, historyBatchSize) {
		q := historyQuery{Filter: filter}
		for i := range part {
			m := &part[i]
			m.Identity = cmp.Or(m.Identity, sourceMessageKey(m.Channel, m.Source), m.ID)
			if all[m.Identity] != nil {
				continue
			}
			all[m.Identity] = &history{}
			if m.Outcome != outcomes[outcomeDone] || m.Input || m.Identity != m.ID { // otherwise it has no other attempt
				q.Identities = append(q.Identities, m.Identity)
			}
			if sourceMessageKey(m.Channel, m.Source) != "" {
				q.CIDs = append(q.CIDs, m.CID)
			}
		}
		if len(q.Identities) > 0 {
			l.fetchHistories(ctx, q, all, coverage)
		}
	}
	for _, m := range rows { // omitted from a long history, or its node has not returned one
		h := all[m.Identity]
		key, isLetter := deadLetterKey(m.ID)
		if !slices.ContainsFunc(h.Attempts, func(a attempt) bool { return a.ID == m.ID || isLetter && a.DeadLetterKey == key }) {
			a := attemptOf(m)
			a.Matches = true
			h.Attempts = append(h.Attempts, a)
		}
	}
	for _, h := range all {
		slices.SortFunc(h.Attempts, func(a, b attempt) int { return cursorOfID(a.ID).compare(cursorOfID(b.ID)) })
		h.Count = max(h.Count, len(h.Attempts))
	}
	return all
}

// fetchHistories sends q to all nodes and appends the attempts that they return to the histories in
// byIdentity. It adds unavailable nodes to coverage.
func (l *Log) fetchHistories(ctx context.Context, q historyQuery, byIdentity map[string]*history, coverage *api.Coverage) {
	ctx, cancel := context.WithTimeout(ctx, PeerTimeout)
	defer cancel()
	local := func(ctx context.Context) (map[string]history, error) { return l.localHistories(ctx, q) }
	for _, r := range peer.AskAll(ctx, l.cfg.Nodes, "/messages/history", q, local) {
		if r.Err != nil {
			l.cfg.Log.DebugContext(ctx, "node returned no message history", "name", r.Node.Name, "error", r.Err)
			AddMissing(coverage, r.Node.Name)
		}
		for identity, part := range r.Answer {
			if h := byIdentity[identity]; h != nil && r.Err == nil {
				h.Attempts, h.Count = append(h.Attempts, part.Attempts...), h.Count+part.Count
			}
		}
	}
}

// AddMissing records in c that the given nodes, or the ODB, are missing from a result.
func AddMissing(c *api.Coverage, nodes ...string) {
	for _, name := range nodes {
		if !slices.Contains(c.Missing, name) {
			c.Missing = append(c.Missing, name)
			if name != ODBDisplayName {
				c.Nodes--
			}
		}
	}
}

// targetIndex returns the index of the attempt that a resend or discard acts on: the source's last
// unsuccessful delivery, or else the first attempt.
func (h *history) targetIndex() int {
	for i, a := range slices.Backward(h.Attempts) {
		if !a.Resend && a.Outcome != outcomes[outcomeDone] {
			return i
		}
	}
	return 0
}

// listedAttemptID returns the ID of the attempt that represents the message in a list: the last attempt that
// matches the filter and is not a resend, or else the last matching resend.
func (h *history) listedAttemptID() (id string) {
	for _, a := range slices.Backward(h.Attempts) {
		if a.Matches && !a.Resend {
			return a.ID
		}
		if a.Matches && id == "" {
			id = a.ID
		}
	}
	return id
}

// resolution returns the first successful retry or resend of the message or, if there is none, its discard. It
// returns nil if the message is unresolved. Attempts before [history.targetIndex] are ignored.
func (h *history) resolution() (discard *messageapi.Resolution) {
	for _, a := range h.Attempts[h.targetIndex():] {
		switch {
		case a.Outcome == outcomes[outcomeDone] && a.Resend:
			return &messageapi.Resolution{How: messageapi.ResolvedByResend, At: a.At, CID: a.CID}
		case a.Outcome == outcomes[outcomeDone]:
			return &messageapi.Resolution{How: messageapi.ResolvedByRetry, At: a.At, CID: a.CID}
		case a.Resolution == nil:
		case a.Resolution.How == messageapi.ResolvedByDiscard:
			discard = a.Resolution
		default:
			return a.Resolution
		}
	}
	return discard
}

// last returns the newest attempt. It determines the failure group of an unresolved message, so a
// resend that fails differently moves the message to another group.
func (h *history) last() attempt { return h.Attempts[len(h.Attempts)-1] }

// setLifecycle sets the state, resolution, attempt count and history of m from its attempts.
func (h *history) setLifecycle(m *messageapi.Message) {
	m.Attempts = h.Count
	if h.Count > 1 {
		for _, a := range h.Attempts {
			m.History = append(m.History, a.MessageAttempt)
		}
	}
	subject, resolution := h.Attempts[h.targetIndex()], h.resolution()
	switch {
	case m.Batch && m.Records != "": // the message of these records has the state
	case isDeadLetterID(m.ID):
		m.State, m.Attempts = cmp.Or(m.State, messageapi.MessageFailed), max(m.Attempts, m.Attempt)
	case subject.Outcome == outcomes[outcomeDone]:
		m.State = messageapi.MessageDone
	case resolution != nil:
		m.State, m.Resolved, m.Resolution = messageapi.MessageResolved, true, resolution
	case m.Transport == TransportWorkflow:
		m.State = "" // its run has the state
	case subject.Retrying:
		m.State = messageapi.MessageRetrying
	case subject.Outcome == outcomes[outcomeRefused] && RepliesToSender(m.Transport) && subject.DeadLetterKey == "",
		m.Identity == m.ID && isSendersToRetry(m.Transport, m.Service, m.Status),
		m.State == messageapi.MessageRefused: // see [summary.OnlyReplies]
		m.State = messageapi.MessageRefused
	case m.Resent != "" && m.Identity == m.ID:
		m.State = "" // a resend by an earlier release: the original has the state
	default:
		m.State = messageapi.MessageFailed
	}
}

// applyJobRunStates corrects the state of failed job messages from the scheduler's run table. Only that
// table records whether another attempt follows, or that an attempt succeeded on a node that is now
// unavailable. If the table cannot be read, the ODB is added to coverage.
func (l *Log) applyJobRunStates(ctx context.Context, rows []messageapi.Message, coverage *api.Coverage) {
	ctx, cancel := context.WithTimeout(ctx, PeerTimeout)
	defer cancel()
	for i := range rows {
		m := &rows[i]
		id, isRun := JobRunOf(*m)
		if !isRun || m.State != messageapi.MessageFailed {
			continue
		}
		switch run, err := l.cfg.Runs.RunByID(ctx, id); {
		case odb.KindOf(err) == odb.NotFound:
		case err != nil:
			l.cfg.Log.DebugContext(ctx, "cannot read job run of message", "run", id, "error", err)
			AddMissing(coverage, ODBDisplayName)
			return
		case run.State.Open(), run.Undecided(): // an operator retries the run, not its message
			m.State = messageapi.MessageRetrying
		case run.State == odb.RunDismissed:
			m.State, m.Resolved, m.Resolution = messageapi.MessageResolved, true, &messageapi.Resolution{How: messageapi.ResolvedByDiscard}
		case run.State == odb.RunDone:
			m.State, m.Resolved, m.Resolution = messageapi.MessageResolved, true, &messageapi.Resolution{How: messageapi.ResolvedByRetry, CID: run.CID}
		}
	}
}

// setLifecycles sets the state, resolution, history and cause of each row from its attempts on all
// nodes. It returns the histories, keyed by message identity.
func (l *Log) setLifecycles(ctx context.Context, rows []messageapi.Message, filter listQuery, coverage *api.Coverage) map[string]*history {
	all := l.histories(ctx, rows, filter, coverage)
	for i := range rows {
		all[rows[i].Identity].setLifecycle(&rows[i])
	}
	l.applyPurges(ctx, rows, all)
	l.applyJobRunStates(ctx, rows, coverage)
	for i, m := range rows {
		switch {
		case m.State != messageapi.MessageFailed:
		case isDeadLetterID(m.ID): // a resend updates the dead letter itself
			rows[i].Cause = groupIDOfMessage(m).String()
		default:
			rows[i].Cause = all[m.Identity].last().Cause
		}
	}
	return all
}

// isRetriedBySender reports whether m was rejected to its caller, or was left in a device's buffer. The buffer
// can deliver it under another identity, after a rename or in another batch.
func isRetriedBySender(m messageapi.Message) bool {
	return m.Outcome == outcomes[outcomeRefused] && m.State == messageapi.MessageRefused || m.State == messageapi.MessageRetrying && readings.Buffered(m.Transport)
}

// isSettled reports whether a resend by query has nothing to do or to report for m, whose history is h. It reports
// a result that is stored under its idempotency key, and why it skips a batch or the step of a workflow.
func isSettled(m messageapi.Message, h *history) bool {
	return m.Resolved && h.Attempts[h.targetIndex()].KeyUnused && !m.Batch && m.Transport != TransportWorkflow
}

// messages returns a page with one row per message. It reads pages of attempts until the page is
// full or [maxScanTime] has passed.
func (l *Log) messages(ctx context.Context, q listQuery) (messageapi.Messages, error) {
	if err := cmp.Or(CheckGroupID(q.Cause), keyFilter(q.Key).check()); err != nil {
		return messageapi.Messages{}, err
	}
	if strings.Contains(q.Channel, ",") {
		q.Channel, q.Channels = "", strings.Split(q.Channel, ",")
	}
	q.Unresolved = q.Unresolved || q.Cause != ""
	if q.Unresolved && len(q.Outcome) == 0 {
		q.Outcome = []string{outcomes[outcomeFailed], outcomes[outcomeRefused]}
	}
	want, start := cmp.Or(int(q.Limit), 100), time.Now()
	out := messageapi.Messages{Items: []messageapi.Message{}}
	for q.Limit = wire.Limit(want); ; q.Limit = historyBatchSize {
		part, err := l.mergePages(ctx, q)
		if err != nil {
			return messageapi.Messages{}, err
		}
		AddMissing(&part.Coverage, out.Coverage.Missing...)
		out.Next, out.Coverage = part.Next, part.Coverage
		all := l.setLifecycles(ctx, part.Items, q, &out.Coverage)
		for _, m := range part.Items {
			if !isListedAttempt(m, all[m.Identity], out.Coverage) || q.Unresolved && m.State != messageapi.MessageFailed {
				continue
			}
			if q.Cause != "" && m.Cause != q.Cause { // a later attempt has failed differently
				continue
			}
			if q.omitRetriedBySender && isRetriedBySender(m) {
				continue
			}
			if q.OmitResolved && isSettled(m, all[m.Identity]) {
				continue
			}
			if len(out.Items) == want {
				out.Next = out.Items[want-1].ID
				return out, nil
			}
			out.Items = append(out.Items, m)
		}
		q.After = out.Next
		if out.Next == "" || len(out.Items) == want || time.Since(start) > maxScanTime {
			return out, nil
		}
	}
}
