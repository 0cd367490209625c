package messagelog

import (
	"context"
	"errors"
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
)

// Entry is a stored attempt, with what is needed to repeat its call.
type Entry struct {
	Message  messageapi.Message // as it is listed, with its current state
	TargetID string             // of the attempt that a resend or discard must act on; see [history.targetIndex]

	CID           string
	Transport     string
	Channel       string // the current name, if a file channel was renamed
	Source        string
	Service       string // empty if it was rejected before a service was called
	Version       string
	Method        string
	Path          string
	Security      string
	User          string
	Records       string // see [messageapi.Message.Records]
	DeadLetterKey string
	Keys          []trace.Key

	Input      []byte // nil if it is not stored
	InputType  string
	InputErr   error // why Input cannot be resent
	ContextErr error // why the headers, query or metadata are lost
	HasContext bool  // they are stored; earlier releases stored none

	record  *record
	context callContext
}

// newEntry returns the entry of a record without its content.
func newEntry(r *record) *Entry {
	s := &r.summary
	return &Entry{
		CID:           r.cid,
		Transport:     s.Transport,
		Channel:       s.Channel,
		Source:        s.Source,
		Service:       s.Service,
		Version:       s.Version,
		Method:        s.Method,
		Path:          s.Path,
		Security:      s.Security,
		User:          s.User,
		Records:       s.Records,
		DeadLetterKey: s.DeadLetterKey,
		Keys:          r.keys,
		InputType:     s.InType,
		HasContext:    s.Context != "",
		record:        r,
	}
}

// entryOf returns the entry of a record in this node's log.
func (l *Log) entryOf(r *record, input []byte) *Entry {
	e := newEntry(r)
	e.Input, e.InputErr = input, checkResendable(r, input)
	e.context, e.ContextErr = l.contextOf(r)
	return e
}

// LetterEntry returns the last attempt of a dead letter. It has no input, because the dead letter has that.
func LetterEntry(d deadletter.Letter) *Entry {
	e := newEntry(recordOfDeadLetter(d))
	e.Message = MessageOfLetter(d)
	return e
}

// Call rebuilds the original service call without its input, and gives it the correlation ID cid.
func (e *Entry) Call(cid string) *service.Call { return rebuildCall(e.record, e.context, cid) }

// HasMetadata reports whether the metadata that the message's source provided is stored.
func (e *Entry) HasMetadata() bool { return e.context.Meta != nil }

var errJobRunUnknown = errors.New("its job run may have been repeated on another node, and the ODB cannot be read; try again when it is available")

// Load returns an attempt in this node's log, with its input and the current state of its message. It rejects
// entries that cannot be resent or discarded.
func (l *Log) Load(ctx context.Context, id string) (*Entry, error) {
	r, input, _, err := l.get(ctx, id)
	if err != nil {
		return nil, err
	}
	if r == nil {
		return nil, notStored(id, "")
	}
	if r.summary.Transport == TransportWorkflow {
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
	rows := []messageapi.Message{l.messageOf(r, "")} // also decrypts the keys, which a resend retains
	var coverage api.Coverage
	h := l.setLifecycles(ctx, rows, listQuery{}, &coverage)[rows[0].Identity]
	if slices.Contains(coverage.Missing, ODBDisplayName) {
		return nil, errJobRunUnknown
	}
	if name := l.rules.Load().fileChannel(r.summary.ChannelID); name != "" && name != r.summary.Channel {
		r.summary.Identity, r.summary.Channel = rows[0].Identity, name
	}
	e := l.entryOf(r, input)
	e.Message, e.TargetID = rows[0], id
	if e.Message.State != messageapi.MessageDone {
		e.TargetID = h.Attempts[h.targetIndex()].ID
	}
	return e, nil
}

// NotResendableError says why the log does not hold enough of a message to resend it. Only the original sender
// can submit such a message again.
type NotResendableError string

// Error implements error.
func (e NotResendableError) Error() string { return string(e) + "; only its sender can resend it" }

// checkResendable returns an error if the stored input of a message cannot be resent.
func checkResendable(r *record, input []byte) error {
	switch {
	case r.summary.Service == "" && r.summary.InType == "":
		return NotResendableError("it was rejected before its body was read")
	case input == nil && r.summary.HasIn:
		return errors.New("its input was encrypted with a key that has been removed")
	case input == nil:
		return errors.New("its input was not stored; the monitoring definition controls which inputs are stored")
	case service.HasBlob(input):
		return NotResendableError("its input refers to a blob, whose bytes are not stored")
	case r.summary.Redacted:
		return NotResendableError("some of its fields were redacted when it was stored")
	}
	return nil
}
