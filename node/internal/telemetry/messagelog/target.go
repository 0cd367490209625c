package messagelog

import (
	"context"
	"errors"
	"fmt"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

// actionTarget is the attempt that a resend or discard request refers to, loaded from this node's log.
type actionTarget struct {
	*record
	input   []byte      // nil: not stored
	message api.Message // with its current state and resolution
	actOnID string      // message ID of the attempt to act on; see [history.targetIndex]
}

// loadTarget loads the attempt with the given message ID from this node's log, with its input and the
// current state of its message.
func (l *Log) loadTarget(ctx context.Context, id string) (*actionTarget, error) {
	r, input, _, err := l.get(ctx, id)
	if err != nil {
		return nil, err
	}
	if r == nil {
		return nil, notStored(id, "")
	}
	if r.summary.Transport == transportWorkflow {
		return nil, errOwnedByRun(&r.summary)
	}
	if r.forwarded {
		return nil, errors.New("it was processed by another node, which stores it")
	}
	if r.batch && r.summary.Records != "" {
		return nil, errors.New("it stands for some records of a message; select that message by its correlation ID, " + r.cid)
	}
	if r.batch {
		return nil, errors.New("it is a successful batch of a file; select the file's last or failed batch")
	}
	rows := []api.Message{l.messageOf(r, "")} // also decrypts the keys, which a resend retains
	h := l.setLifecycles(ctx, rows, listQuery{}, &api.Coverage{})[rows[0].Identity]
	if name := l.rules.Load().fileChannel(r.summary.ChannelID); name != "" && name != r.summary.Channel {
		r.summary.Identity, r.summary.Channel = rows[0].Identity, name
	}
	t := &actionTarget{record: r, input: input, message: rows[0], actOnID: id}
	if t.message.State != api.MessageDone {
		t.actOnID = h.Attempts[h.targetIndex()].ID
	}
	return t, nil
}

var (
	errBusy     = errors.New("another request is resending or discarding it; check its state when that has finished")
	errRetrying = errors.New("it is still being retried; wait until its last attempt has finished")
)

// lockTarget gives the caller exclusive use of t, and reloads the results of its earlier resends and
// discards. If another request holds the lock, it returns those results with [errBusy], and unlock
// does nothing.
func (l *Log) lockTarget(t *actionTarget) (earlier actionResults, unlock func(), err error) {
	_, busy := l.busy.LoadOrStore(t.id, nil)
	unlock = func() {
		if !busy {
			l.busy.Delete(t.id)
		}
	}
	found, err := l.store.actionResultsOf(t.id)
	if r := found[t.id].resolution(); r != nil && !t.message.Resolved && t.message.State != api.MessageDone {
		t.message.State, t.message.Resolved, t.message.Resolution = api.MessageResolved, true, r
	}
	if busy && err == nil {
		err = errBusy
	}
	return found[t.id], unlock, err
}

// skipReason returns why a resend or discard is unnecessary: the message has succeeded or is already resolved.
// Otherwise it returns "".
func (t *actionTarget) skipReason() string {
	r := t.message.Resolution
	if r == nil {
		if t.message.State == api.MessageDone {
			return "it has already succeeded"
		}
		return ""
	}
	text := "it is already resolved: " + r.How
	if !r.At.IsZero() {
		text += " at " + r.At.UTC().Format(time.RFC3339)
	}
	if r.By != "" {
		text += " by " + r.By
	}
	if r.CID != "" {
		text += " (correlation id " + r.CID + ")"
	}
	return text
}

// hasSource reports whether t was consumed from an external system, such as a broker, that may still retain
// the failed message. It is false for a message that became a dead letter.
func (l *Log) hasSource(t *actionTarget) bool {
	return l.cfg.Sender.Sources != nil && t.summary.DeadLetterKey == "" && sourceMessageKey(t.summary.Channel, t.summary.Source) != ""
}

// runOnOwnerNode runs a request on the node that stores the message req.ID. If that is this node, it calls
// handleLocally; otherwise it sends the request to the URL path on that node.
func runOnOwnerNode[Out any](ctx context.Context, l *Log, path string, req actionRequest, handleLocally func(context.Context, actionRequest) (Out, error)) (out Out, err error) {
	_, tag, err := parseID(req.ID)
	if err != nil {
		return out, odb.Errorf(odb.NotFound, "find message", req.ID, "not a message id or the correlation id of a failed message")
	}
	if tag == l.tag {
		return handleLocally(ctx, req)
	}
	for _, v := range l.cfg.Nodes.Views() {
		if nodeTag(v.ID) != tag {
			continue
		}
		switch err = l.cfg.Nodes.Ask(ctx, v, path, req, &out); {
		case isUnsupportedRoute(err):
			err = fmt.Errorf("%s, which has the message, runs a release without this operation; upgrade it", v.Name)
		case err != nil:
			err = fmt.Errorf("%s, which has the message, did not respond; the outcome is unknown: %w", v.Name, err)
		}
		return out, err
	}
	return out, l.notFound(ctx, req.ID, nil)
}
