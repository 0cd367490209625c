package outcomes

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// CodeUnknown is the error code of a call that waits for the decision about a stored [Question].
const CodeUnknown = "outcome_unknown"

// maxEffectText is the length in bytes at which the content of an [Intent] is truncated.
const maxEffectText = 500

// Effect is the record of an operation that must not be repeated. Its caller chooses the key, records the intent with
// [Effect.Begin], and then confirms it or leaves it unknown with [Effect.End]. It is not safe for concurrent use.
type Effect struct {
	*Progress
	Key string

	tracker *Tracker
	stored  odb.Once
	details details
}

// Progress says which parts of an [Effect] have happened. Parts are digests.
type Progress struct {
	Accepted []string `json:"accepted,omitempty"`
	Sending  []string `json:"sending,omitempty"`  // those of the intent without a confirmation
	Complete bool     `json:"complete,omitempty"` // both lists together are all parts
	HL7      bool     `json:"hl7,omitempty"`      // the caller's

	Question  *Question `json:"question,omitempty"`  // if nil, [Config.Question] supplies it
	Corrected string    `json:"corrected,omitempty"` // the identity of the message whose correction is unconfirmed

	Origin  json.RawMessage `json:"origin,omitempty"`  // the caller's
	Settled bool            `json:"settled,omitempty"` // only an operator has confirmed it

	// The caller's. The store stores these fields, but never reads them.
	Asked     bool      `json:"asked,omitempty"`
	Succeeded string    `json:"succeeded,omitempty"`
	Run       string    `json:"run,omitempty"`
	Started   time.Time `json:"started,omitzero"`
}

// Question is what an operator sees of an [Effect]. It must not contain content.
type Question struct {
	Kind      string      `json:"kind"` // see [outcomeapi.OnceRecord]
	Warning   base.Notice `json:"warning"`
	Unawaited base.Notice `json:"unawaited"`           // follows a release that has resent no message
	NoResend  bool        `json:"no_resend,omitempty"` // after a release, the unchanged message would fail again
	Doubt     string      `json:"-"`                   // why a resend by filter skips its message; optional
}

// Intent describes an attempt at some parts of an [Effect], such as the recipients of a mail.
type Intent struct {
	Service, Connection string
	Target              string    // the address within the connection
	Parts, AllParts     []string  // their case is ignored
	At                  time.Time // by default, the current time
	OmitKeys            bool      // the call's business keys do not describe it

	// Content that helps to find it in the remote system. It is stored only if the message's settings allow that.
	Value, Recipients, Subject string
}

// Exists reports whether the effect has a record.
func (e *Effect) Exists() bool { return e.stored.State != "" }

// IsOpen reports whether it has an intent that is neither confirmed nor decided.
func (e *Effect) IsOpen() bool {
	return e.stored.State == odb.OnceBegun || e.stored.State == odb.OnceLost
}

// IsClosed reports whether its last intent is confirmed or decided.
func (e *Effect) IsClosed() bool { return e.stored.State == odb.OnceDone }

// Service returns the service of its last intent.
func (e *Effect) Service() string { return e.tracker.store.describe(e.stored).Service }

// Connection returns the connection of its last intent.
func (e *Effect) Connection() string { return e.details.Connection }

// Has reports whether a part has happened, in any attempt.
func (e *Effect) Has(part string) bool {
	return len(e.Accepted) > 0 && slices.Contains(e.Accepted, e.partDigest(part))
}

// MayHave reports whether a part belongs to the open intent.
func (e *Effect) MayHave(part string) bool { return slices.Contains(e.Sending, e.partDigest(part)) }

func (e *Effect) partDigest(part string) string {
	return digest(e.stored.Key, strings.ToLower(part))[:16]
}

// Reset makes the next intent replace the record instead of continuing it.
func (e *Effect) Reset() {
	e.details = effectDetailsOf(odb.Once{})
	e.Progress = e.details.Effect
}

// Begin records an intent, whose outcome becomes unknown unless [Effect.End] follows within wait. After an error, the
// operation must not start. It does not need the ODB.
func (e *Effect) Begin(ctx context.Context, in Intent, wait time.Duration) error {
	e.describe(in)
	e.tracker.markCorrection(ctx, e.stored.Key)
	return e.replace(ctx, in.Service, odb.OnceBegun, wait+writeTime)
}

// End stores the outcome of the intent. If no part has happened or is in doubt, it deletes the record.
func (e *Effect) End(ctx context.Context, o service.WriteOutcome) {
	if o == service.WriteUnknown {
		e.noteUnknown()
		e.store(ctx, odb.OnceLost, Forever, "")
		return
	}
	e.details.resolve(o == service.WriteExecuted)
	state := odb.OnceDone
	if len(e.Accepted) == 0 {
		state = ""
	}
	e.store(ctx, state, Forever, "")
}

// LeaveUnknown lists an intent as an unknown outcome. It replaces Begin and End for a caller that has stored the intent
// with its own progress; see [Tracker.Announce]. It does not need the ODB.
func (e *Effect) LeaveUnknown(ctx context.Context, in Intent) error {
	e.describe(in)
	if err := e.replace(ctx, in.Service, odb.OnceLost, Forever); err != nil {
		return err
	}
	if e.Question != nil {
		t := e.tracker
		t.store.cfg.Log.WarnContext(ctx, "outcome is unknown", "kind", e.Question.Kind, "key", e.stored.Key, "connection", in.Connection, "cid", t.root.CID)
	}
	e.noteUnknown()
	return nil
}

// Save stores the caller's fields of a closed record, which then expires after keep. With 0, its expiry is unchanged.
func (e *Effect) Save(ctx context.Context, keep time.Duration) {
	e.store(ctx, e.stored.State, cmp.Or(keep, e.stored.Left), "")
}

// Delete deletes the record, unless another call or an operator has changed it.
func (e *Effect) Delete(ctx context.Context) { e.tracker.store.put(ctx, deletion(e.stored), false) }

func (e *Effect) describe(in Intent) {
	t, d := e.tracker, &e.details
	d.At, d.Connection, d.Target = in.At, in.Connection, textlimit.Bytes(in.Target, maxSource)
	if in.At.IsZero() {
		d.At = t.store.cfg.Now()
	}
	d.addMessage(t.waiter())
	for _, part := range in.Parts {
		e.Sending = append(e.Sending, e.partDigest(part))
	}
	e.Complete = !slices.ContainsFunc(in.AllParts, func(part string) bool { return !e.Has(part) && !slices.Contains(in.Parts, part) })
	if !in.OmitKeys {
		d.Keys = t.businessKeys()
	}
	t.store.setContentRule(d, t.root)
	t.noteCorrection(d)
	if !d.Hidden {
		visible := func(text string) string { return textlimit.Bytes(t.store.cfg.Secrets.Mask(text), maxEffectText) }
		d.Text, d.Recipients, d.Subject = visible(in.Value), visible(in.Recipients), visible(in.Subject)
	}
}

// replace stores the record under a new holder.
func (e *Effect) replace(ctx context.Context, serviceName string, state odb.OnceState, left time.Duration) error {
	t, previous := e.tracker, e.stored.Holder
	e.stored.Holder = holder(t.store.cfg.Node, odb.NewID(), serviceName, t.root.CID)
	if !e.store(ctx, state, left, previous) {
		return errChanged()
	}
	return nil
}

func (e *Effect) store(ctx context.Context, state odb.OnceState, left time.Duration, previous string) bool {
	e.stored.State, e.stored.Left, e.stored.Answer = state, left, e.details.encode()
	holders := []string{e.stored.Holder}
	if previous != "" {
		holders = append(holders, previous)
	}
	return e.tracker.store.put(ctx, odb.OnceChange{To: e.stored, Holders: holders}, false)
}

// errChanged makes a message start again without using an attempt.
func errChanged() error {
	return service.Errorf(http.StatusServiceUnavailable, service.CodeBusy, "an operator or another attempt has just changed the outcome of a mail or write")
}

// resolve ends the open intent of an effect.
func (d *details) resolve(happened bool) {
	p := d.Effect
	if happened {
		p.Accepted = append(p.Accepted, p.Sending...)
	}
	p.Sending, p.Complete = nil, p.Complete && happened
	p.Corrected = ""
	d.confidential, d.Encrypted = confidential{}, nil
}

// effectDetailsOf is [detailsOf] with an Effect that is not nil.
func effectDetailsOf(o odb.Once) details {
	d := detailsOf(o)
	if d.Effect == nil {
		d.Effect = &Progress{}
	}
	return d
}
