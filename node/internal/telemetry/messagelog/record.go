package messagelog

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb/textlimit"
)

// The outcomes of a message. Their numbers are stored, and the API uses their names.
const (
	outcomeDone    = iota // succeeded
	outcomeFailed         // failed, other than with a client error
	outcomeRefused        // rejected with a client error (4xx)
)

// outcomes maps the stored number of an outcome to its name in the API.
var outcomes = [...]string{outcomeDone: messageapi.OutcomeDone, outcomeFailed: messageapi.OutcomeFailed, outcomeRefused: messageapi.OutcomeRefused}

// maxTextBytes is the length to which a record's text fields are truncated if they come from outside the node.
const maxTextBytes = 2000

// record is one attempt at a message, as it is queued for writing or read from a segment.
type record struct {
	id        int64     // 0 until it is written; see [store.nextID]
	at        time.Time // when it arrived, by the cluster's clock
	cid       string    // correlation ID
	outcome   int
	slow      bool
	forwarded bool // another node processed it and has its own record
	important bool // stored in the important tier
	unsampled bool // stored only because it has business keys
	batch     bool // a successful batch of a file that is not an attempt; see [isNonFinalBatch]
	summary   summary
	keys      []trace.Key // after reading, nil until [Log.keysOf] decrypts them

	input, output []byte   // nil if not stored
	context       []byte   // a callContext as JSON; nil: none
	redact        []string // lowercase names of the fields to redact

	correction *trace.Correction // until it is encrypted into the summary
}

// summary holds the details of a record. It is stored as JSON, with short keys to save space;
// the searchable fields have their own columns.
type summary struct {
	Transport    string       `json:"-"`
	Channel      string       `json:"-"`
	Service      string       `json:"-"`
	Source       string       `json:"from,omitempty"`
	Attempt      int          `json:"try,omitempty"`
	Version      string       `json:"v,omitempty"`
	Status       int          `json:"s,omitempty"`
	Took         int64        `json:"t"` // microseconds, like all durations here
	Code         string       `json:"c,omitempty"`
	Error        string       `json:"e,omitempty"`
	Location     string       `json:"pl,omitempty"`  // file:line where the error occurred
	Security     string       `json:"sec,omitempty"` // name of the security definition
	User         string       `json:"u,omitempty"`
	Client       string       `json:"a,omitempty"`
	Method       string       `json:"m,omitempty"`
	Path         string       `json:"p,omitempty"`
	In           int64        `json:"i,omitempty"` // size of the input in bytes
	Out          int64        `json:"o,omitempty"` // size of the output in bytes
	InType       string       `json:"it,omitempty"`
	OutType      string       `json:"ot,omitempty"`
	HasIn        bool         `json:"hi,omitempty"` // the input is stored
	HasOut       bool         `json:"ho,omitempty"` // the output is stored
	Redacted     bool         `json:"x,omitempty"`  // fields of its input were redacted
	Resent       string       `json:"r,omitempty"`  // correlation ID of the attempt that was resent
	Trace        string       `json:"tr,omitempty"` // ID of its root span, in hexadecimal
	Caller       string       `json:"ca,omitempty"` // ID of the caller's span, in hexadecimal
	DroppedSpans int          `json:"n,omitempty"`  // number of spans that were not stored
	Spans        []storedSpan `json:"sp,omitempty"`

	Identity      string `json:"id,omitempty"` // of a resend or a job's attempt; see messageKey
	ChannelID     string `json:"ci,omitempty"` // of a file's channel, to follow a rename
	Retrying      bool   `json:"rt,omitempty"` // its source will deliver it again
	DeadLetterKey string `json:"dl,omitempty"`
	Context       string `json:"cx,omitempty"` // the encrypted callContext
	OnlyReplies   bool   `json:"or,omitempty"` // see [service.Call.OnlyReplies]
	ContextLost   bool   `json:"cl,omitempty"` // the call had a context that could not be stored

	Keys        string `json:"k,omitempty"`  // the business keys, encrypted by a [keySecret]
	DroppedKeys int    `json:"kd,omitempty"` // number of keys that exceeded a limit
	Records     string `json:"rc,omitempty"` // see [messageapi.Message.Records]
	Run         string `json:"rn,omitempty"` // that has read those records

	Targets []trace.Target `json:"tg,omitempty"`

	Request service.Identity `json:"rq,omitzero"` // for a resend; see [record.captureIdentity]

	Rejection *base.Rejection `json:"rj,omitempty"` // the parts of Error
	Diagnosis *base.Cause     `json:"dg,omitempty"` // of Error itself; use [summary.diagnosis]

	Correction storedCorrection `json:"co,omitzero"`
}

// storedSpan is the stored form of a span.
type storedSpan struct {
	Parent    int    `json:"p"` // index, or -1
	Kind      string `json:"k"`
	Name      string `json:"n,omitempty"`
	Version   string `json:"v,omitempty"`
	Operation string `json:"d,omitempty"`
	Target    string `json:"g,omitempty"`
	Template  string `json:"gt,omitempty"`
	Result    string `json:"r,omitempty"`
	Start     int64  `json:"b"` // microseconds after the message arrived
	Took      int64  `json:"t"` // microseconds
	Code      string `json:"c,omitempty"`
	Error     string `json:"e,omitempty"`
	Location  string `json:"pl,omitempty"` // file:line where the error occurred
	Cause     string `json:"ca,omitempty"` // the code of [trace.Fault.Cause]

	Params map[string]string `json:"cp,omitempty"` // of Cause
	Rows   *int64            `json:"rw,omitempty"`
}

// outcomeOf classifies an exchange. A client error (4xx) is a rejection, not a failure.
func outcomeOf(e *trace.Exchange) int {
	call, _ := e.Call.(*service.Call)
	switch status := cmp.Or(e.Fault.Status, e.Status); {
	case call != nil && call.Reply.Expected && e.Fault.Code == "":
		return outcomeDone
	case e.Fault.Code == todoapi.CodeHeldBack && e.Resent == "" && RepliesToSender(e.Transport): // its sender cannot decide that
		return outcomeFailed
	case status >= http.StatusBadRequest && status < http.StatusInternalServerError:
		return outcomeRefused
	case status >= http.StatusInternalServerError || e.Fault.Code != "":
		return outcomeFailed
	}
	return outcomeDone
}

// recordOf copies an exchange without its content. The exchange has ended, so its spans no longer
// change.
func recordOf(e *trace.Exchange, outcome int, slow bool) *record {
	r := &record{at: e.At, cid: truncate(e.CID), outcome: outcome, slow: slow, forwarded: e.Handed && e.Fault.Code == ""}
	r.summary = summary{
		Transport: e.Transport, Channel: e.Channel, Service: e.Service, Source: truncate(e.Source), Attempt: e.Attempt, Version: e.Version,
		Status: e.Status, Took: e.Took.Microseconds(), Code: e.Fault.Code, Error: truncate(e.Fault.Message), Location: e.Fault.Place,
		Security: e.Security, User: truncate(e.User), Client: truncate(e.Client), Method: truncate(e.Method), Path: truncate(e.Path),
		In: max(e.In, int64(len(e.Input))), Out: max(e.Out, int64(len(e.Output))), InType: truncate(e.InputType), OutType: truncate(e.OutputType),
		Resent: e.Resent, Trace: hex.EncodeToString(e.Span[:]), Identity: e.Identity, Retrying: e.Retrying, DeadLetterKey: e.DeadLetter,
		Targets: e.Targets,
	}
	call, ok := e.Call.(*service.Call)
	r.summary.Rejection, r.summary.Diagnosis = call.Rejection().Map(truncate), e.Fault.Cause.Map(truncate)
	r.summary.OnlyReplies = ok && call.OnlyReplies
	if ok && call.Job != nil && e.Identity == "" {
		r.summary.Identity = jobRunKeyPrefix + call.Job.Run
	}
	if e.Caller != [8]byte{} {
		r.summary.Caller = hex.EncodeToString(e.Caller[:])
	}
	spans, missing := e.Spans()
	r.summary.DroppedSpans = missing
	if len(spans) > 0 {
		r.summary.Spans = make([]storedSpan, len(spans))
	}
	for i := range spans {
		s := &spans[i]
		r.summary.Spans[i] = storedSpan{
			Parent: s.Parent, Kind: string(s.Kind), Name: s.Name, Version: s.Version, Operation: s.Operation, Target: truncate(s.Target), Result: s.Result,
			Start: s.Began.Microseconds(), Took: s.Took.Microseconds(), Code: s.Fault.Code, Error: truncate(s.Fault.Message), Location: s.Fault.Place,
			Template: truncate(s.Template), Rows: s.Rows,
		}
		if cause := s.Fault.Cause.Map(truncate); cause != nil {
			r.summary.Spans[i].Cause, r.summary.Spans[i].Params = cause.Code, cause.Params
		}
	}
	if r.summary.Location != "" {
		if origin := r.summary.errorOrigin(trace.Root); origin != nil {
			r.summary.Location = origin.Location
		}
	}
	return r
}

// errorOrigin returns the span below parent in which the error originated: the innermost service that
// failed with the same error as the message. It returns nil if there is none.
func (s *summary) errorOrigin(parent int) *storedSpan {
	for i, e := range slices.Backward(s.Spans) {
		if e.Parent == parent && e.Kind == string(trace.Service) && e.Error == s.Error && e.Location != "" {
			return cmp.Or(s.errorOrigin(i), &s.Spans[i])
		}
	}
	return nil
}

// truncate returns a copy of s, shortened to [maxTextBytes]. Copying avoids retaining a larger buffer.
func truncate(s string) string { return strings.Clone(textlimit.Bytes(s, maxTextBytes)) }

// size estimates the memory that a record uses, in bytes.
func (r *record) size() int64 {
	n := 600 + len(r.input) + len(r.output) + len(r.context) + len(r.summary.Error) + len(r.summary.Path) + 100*len(r.summary.Targets)
	if r.summary.Rejection != nil {
		n += 2 * len(r.summary.Rejection.Reason) // its parameters are parts of that
	}
	if c := r.correction; c != nil {
		n += len(c.Original) + len(c.Edited)
	}
	for i := range r.summary.Spans {
		n += 150 + len(r.summary.Spans[i].Error) + len(r.summary.Spans[i].Target) + len(r.summary.Spans[i].Template)
	}
	for _, key := range r.keys {
		n += 40 + len(key.Name) + len(key.Value)
	}
	return int64(n)
}

// toAPI converts a record to its API form. node is the name of the node that stores it, and tag is that
// node's [nodeTag].
func (r *record) toAPI(node, tag string) messageapi.Message {
	s := &r.summary
	m := messageapi.Message{
		ID: formatID(r.id, tag), CID: r.cid, At: r.at.UTC(), Node: node, Transport: s.Transport, Channel: s.Channel, Service: s.Service, Version: s.Version,
		Source: s.Source, Attempt: s.Attempt, Outcome: outcomes[r.outcome], Status: s.Status, TookMS: millis(s.Took), Slow: r.slow, Code: s.Code, Error: s.Error, Place: s.Location,
		User: s.User, Client: s.Client, Method: s.Method, Path: s.Path, BytesIn: s.In, BytesOut: s.Out, Phases: phases(s.Spans),
		Input: s.HasIn, Output: s.HasOut, Resent: s.Resent, DeadLetter: s.DeadLetterKey, DroppedKeys: s.DroppedKeys, Batch: r.batch,
		CorrectedBy: s.Correction.By, Records: s.Records, Request: s.Request.ID, Diagnosis: s.diagnosis(), Rejection: s.Rejection,
		Targets: deliveriesOf(s.Targets),
	}
	m.Identity = cmp.Or(r.identity(), m.ID)
	m.Workflow, m.Run = s.workflowRun()
	if s.Run != "" && r.outcome == outcomeDone {
		m.Identity = s.Records + ":" + s.Run
	}
	if s.Retrying {
		m.State = messageapi.MessageRetrying
	}
	if s.OnlyReplies && r.outcome != outcomeDone {
		m.State = messageapi.MessageRefused
	}
	return m
}

// identity returns the [summary.messageKey] of an attempt, and "" for a batch, which stands alone.
func (r *record) identity() string {
	if r.batch {
		return ""
	}
	return r.summary.messageKey()
}

// millis converts microseconds to milliseconds.
func millis(us int64) float64 { return float64(us) / 1000 }

// phases returns the time spent per span kind and name. A span's time excludes that of its children.
func phases(spans []storedSpan) []messageapi.Phase {
	selfTime := make([]int64, len(spans))
	for i, s := range spans {
		selfTime[i] += s.Took
		if s.Parent >= 0 && s.Parent < i {
			selfTime[s.Parent] -= s.Took
		}
	}
	var out []messageapi.Phase
	at := map[[2]string]int{}
	for i, s := range spans {
		key := [2]string{s.Kind, s.Name}
		index, known := at[key]
		if !known {
			index = len(out)
			at[key] = index
			out = append(out, messageapi.Phase{Kind: s.Kind, Name: s.Name})
		}
		out[index].TookMS += millis(max(0, selfTime[i]))
	}
	return out
}

// spans returns the message's root span and all its descendants.
func (r *record) spans(node, tag string) []messageapi.Span {
	s, id := &r.summary, formatID(r.id, tag)
	name := cmp.Or(s.Source, s.Channel, s.Transport)
	if s.Path != "" {
		name = s.Method + " " + s.Path
	}
	out := []messageapi.Span{{
		ID: s.Trace, Parent: s.Caller, Message: id, Node: node, Kind: "message", Name: name, Start: r.at.UTC(), TookMS: millis(s.Took),
		Code: s.Code, Error: s.Error, Place: s.Location, Rejection: s.Rejection, Diagnosis: s.diagnosis(),
	}}
	for i, e := range s.Spans {
		out = append(out, messageapi.Span{
			ID: spanID(s.Trace, i), Parent: spanID(s.Trace, e.Parent), Message: id, Node: node, Kind: e.Kind, Name: e.Name, Operation: e.Operation, Target: e.Target, Result: e.Result, Version: e.Version,
			Start: r.at.Add(time.Duration(e.Start) * time.Microsecond).UTC(), TookMS: millis(e.Took), Code: e.Code, Error: e.Error, Place: e.Location, Template: e.Template,
			Diagnosis: e.diagnosis(), Rows: e.Rows,
		})
	}
	return out
}

// spanID returns the trace-wide ID of the span with the given index, as other nodes refer to it.
// rootID is the ID of the root span. Both IDs are hexadecimal.
func spanID(rootID string, index int) string {
	e := trace.Exchange{}
	if raw, err := hex.DecodeString(rootID); err == nil {
		copy(e.Span[:], raw)
	}
	id := e.SpanID(index)
	return hex.EncodeToString(id[:])
}

func (s *summary) encode() []byte {
	text, err := json.Marshal(s)
	if err != nil { // strings, numbers and slices of them cannot fail
		return []byte("{}")
	}
	return text
}

// nodeTag returns the suffix that distinguishes a node's message IDs from those of other nodes.
func nodeTag(nodeID string) string {
	return strings.ToLower(nodeID[max(0, len(nodeID)-6):])
}
