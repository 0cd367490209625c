package messagelog

import (
	"context"
	"errors"
	"fmt"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

// Discard resolves failed messages without processing them, on behalf of a caller. If the source of a
// message retains it as failed, Discard removes it there too.
func (l *Log) Discard(ctx context.Context, in api.Discard, by Caller) (api.DiscardedMessages, error) {
	out := api.DiscardedMessages{Items: []api.Discarded{}, Coverage: l.nodeCoverage()}
	switch {
	case in.Query != nil && len(in.IDs) > 0:
		return out, odb.Errorf(odb.Invalid, "discard messages", "", "ids and query cannot be combined")
	case in.Query != nil:
		q := *in.Query
		q.Unresolved = true
		found, err := l.selectMessages(ctx, q, by)
		if err != nil {
			return out, err
		}
		out.Next, out.Coverage = found.Next, found.Coverage
		for _, m := range found.Items {
			in.IDs = append(in.IDs, m.ID)
		}
	case len(in.IDs) == 0 || len(in.IDs) > maxBulkMessages:
		return out, odb.Errorf(odb.Invalid, "discard messages", "", "got %d ids; expected 1 to %d", len(in.IDs), maxBulkMessages)
	}
	until := time.Now().Add(maxBulkDuration)
	for _, id := range in.IDs {
		if ctx.Err() != nil || time.Now().After(until) {
			out.Items = append(out.Items, api.Discarded{ID: id, Outcome: outcomeSkipped, Error: "the request timed out; discard it again"})
			continue
		}
		requests, err := l.requestsFor(ctx, id)
		if err != nil {
			return out, err
		}
		for _, req := range requests {
			req.By = by.Account
			out.Items = append(out.Items, l.discard(ctx, req))
		}
	}
	return out, nil
}

// discard routes a discard request to the node that stores the message. Dead letters are in the ODB, so it
// discards those itself.
func (l *Log) discard(ctx context.Context, req actionRequest) api.Discarded {
	if key, ok := deadLetterKey(req.ID); ok {
		return l.discardDeadLetter(ctx, key, req)
	}
	out, err := runOnOwnerNode(ctx, l, "/messages/discard", req, l.localDiscard)
	if err != nil {
		out = api.Discarded{Outcome: outcomeSkipped, Error: err.Error()}
	}
	out.ID = req.ID
	return out
}

// localDiscard handles a discard request for a delivery attempt that this node stores.
func (l *Log) localDiscard(ctx context.Context, req actionRequest) (api.Discarded, error) {
	t, err := l.loadTarget(ctx, req.ID)
	if err != nil {
		return api.Discarded{Outcome: outcomeSkipped, Error: err.Error()}, nil
	}
	if t.actOnID != req.ID && !req.Forwarded {
		req.ID, req.Forwarded = t.actOnID, true
		return l.discard(ctx, req), nil
	}
	if t.summary.DeadLetterKey != "" && !t.message.Resolved {
		return l.discardDeadLetter(ctx, t.summary.DeadLetterKey, req), nil
	}
	out := api.Discarded{Service: t.summary.Service, Outcome: api.ResolvedByDiscard}
	_, unlock, err := l.lockTarget(t)
	defer unlock()
	if err == nil {
		out.Warning, err = l.discardLocked(context.WithoutCancel(ctx), t, req.By)
	}
	if err != nil {
		out.Outcome, out.Error = outcomeSkipped, err.Error()
	}
	return out, nil
}

// discardLocked removes a failed message from its source and then records the discard. Because the record is
// written last, an interrupted discard can be completed by repeating the request. The caller holds the lock on
// t.
func (l *Log) discardLocked(ctx context.Context, t *actionTarget, account string) (warning string, err error) {
	removedFromSource := false
	if l.hasSource(t) && t.message.State != api.MessageDone {
		removedFromSource, err = l.discardFromSource(ctx, t)
		if err != nil && !errors.Is(err, errors.ErrUnsupported) {
			if spec, ok := l.cfg.Sender.channel(t.record); ok && spec.Enabled {
				return "", err
			}
			warning = fmt.Sprintf("channel %s is disabled or deleted, so its source still has the failed message", t.summary.Channel)
		}
	}
	switch m := t.message; {
	case m.Resolved && (removedFromSource || m.Resolution.How == api.ResolvedByDiscard):
		return warning, nil
	case t.skipReason() != "":
		return "", errors.New(t.skipReason())
	case m.State == api.MessageRetrying && !removedFromSource && warning == "":
		return "", errRetrying
	}
	if err := l.saveActionResult(ctx, t.id, discardKey, account, api.Resent{ID: t.message.ID, Outcome: api.ResolvedByDiscard}); err != nil {
		return "", fmt.Errorf("record the discard: %w", err)
	}
	l.failures.recheck(t.message.Identity)
	return warning, nil
}
