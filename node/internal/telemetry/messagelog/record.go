package messagelog

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
)

// What became of a message, as files and the API have it.
const (
	done = iota
	failed
	refused
)

var outcomes = [...]string{done: "done", failed: "failed", refused: "refused"}

// longest is how much is kept of a text that somebody else chose, in bytes.
const longest = 2000

// record is a message on its way to the disk.
type record struct {
	id      int64 // 0 until it is written; see [file]
	at      time.Time
	cid     string
	outcome int
	slow    bool
	handed  bool // another node answered it, and has a message of its own
	matters bool // it outlives others
	summary summary

	input, output []byte // nil: not to be kept
	context       []byte // a callContext as JSON; nil: none
	redact        []string
}

// summary is what is told of a message beside what it is found by. Its JSON is what files
// have: short names, because there are many.
type summary struct {
	Transport string  `json:"-"`
	Channel   string  `json:"-"`
	Service   string  `json:"-"`
	Source    string  `json:"from,omitempty"`
	Attempt   int     `json:"try,omitempty"`
	Version   string  `json:"v,omitempty"`
	Status    int     `json:"s,omitempty"`
	Took      int64   `json:"t"` // microseconds, as all times here
	Code      string  `json:"c,omitempty"`
	Error     string  `json:"e,omitempty"`
	Place     string  `json:"pl,omitempty"`
	Security  string  `json:"sec,omitempty"`
	User      string  `json:"u,omitempty"`
	Client    string  `json:"a,omitempty"`
	Method    string  `json:"m,omitempty"`
	Path      string  `json:"p,omitempty"`
	In        int64   `json:"i,omitempty"`
	Out       int64   `json:"o,omitempty"`
	InType    string  `json:"it,omitempty"`
	OutType   string  `json:"ot,omitempty"`
	HasIn     bool    `json:"hi,omitempty"`
	HasOut    bool    `json:"ho,omitempty"`
	Cut       bool    `json:"x,omitempty"` // fields of its input were left out
	Resent    string  `json:"r,omitempty"`
	Trace     string  `json:"tr,omitempty"` // id of its span, in hexadecimal
	Caller    string  `json:"ca,omitempty"`
	Missing   int     `json:"n,omitempty"`
	Spans     []event `json:"sp,omitempty"`

	Identity    string `json:"id,omitempty"` // of a resend or a job's attempt; see sharedIdentity
	Retrying    bool   `json:"rt,omitempty"` // its source will deliver it again
	Letter      string `json:"dl,omitempty"` // key of its dead letter
	Context     string `json:"cx,omitempty"` // the encrypted callContext
	ContextLost bool   `json:"cl,omitempty"` // the call had a context that could not be stored
}

// event is a span as files have it.
type event struct {
	Parent  int    `json:"p"` // index, or -1
	Kind    string `json:"k"`
	Name    string `json:"n,omitempty"`
	Version string `json:"v,omitempty"`
	Does    string `json:"d,omitempty"`
	Began   int64  `json:"b"`
	Took    int64  `json:"t"`
	Code    string `json:"c,omitempty"`
	Error   string `json:"e,omitempty"`
	Place   string `json:"pl,omitempty"`
}

// outcomeOf says what became of an exchange. That its sender is at fault is no failure.
func outcomeOf(e *trace.Exchange) int {
	switch status := cmp.Or(e.Fault.Status, e.Status); {
	case status >= http.StatusBadRequest && status < http.StatusInternalServerError:
		return refused
	case status >= http.StatusInternalServerError || e.Fault.Code != "":
		return failed
	}
	return done
}

// recordOf copies what is kept of an exchange but for its content. The spans of one that has
// ended do not change any more.
func recordOf(e *trace.Exchange, outcome int, slow bool) *record {
	r := &record{at: e.At, cid: cut(e.CID), outcome: outcome, slow: slow, handed: e.Handed && e.Fault.Code == ""}
	r.summary = summary{
		Transport: e.Transport, Channel: e.Channel, Service: e.Service, Source: cut(e.Source), Attempt: e.Attempt, Version: e.Version,
		Status: e.Status, Took: e.Took.Microseconds(), Code: e.Fault.Code, Error: cut(e.Fault.Message), Place: e.Fault.Place,
		Security: e.Security, User: cut(e.User), Client: cut(e.Client), Method: cut(e.Method), Path: cut(e.Path),
		In: max(e.In, int64(len(e.Input))), Out: max(e.Out, int64(len(e.Output))), InType: cut(e.InputType), OutType: cut(e.OutputType),
		Resent: e.Resent, Trace: hex.EncodeToString(e.Span[:]), Identity: e.Identity, Retrying: e.Retrying, Letter: e.DeadLetter,
	}
	if call, ok := e.Call.(*service.Call); ok && call.Job != nil && e.Identity == "" {
		r.summary.Identity = runPrefix + call.Job.Run
	}
	if e.Caller != [8]byte{} {
		r.summary.Caller = hex.EncodeToString(e.Caller[:])
	}
	spans, missing := e.Spans()
	r.summary.Missing = missing
	if len(spans) > 0 {
		r.summary.Spans = make([]event, len(spans))
	}
	for i := range spans {
		s := &spans[i]
		r.summary.Spans[i] = event{
			Parent: s.Parent, Kind: string(s.Kind), Name: s.Name, Version: s.Version, Does: s.Operation,
			Began: s.Began.Microseconds(), Took: s.Took.Microseconds(), Code: s.Fault.Code, Error: cut(s.Fault.Message), Place: s.Fault.Place,
		}
	}
	if r.summary.Place != "" {
		if origin := r.summary.origin(trace.Root); origin != nil {
			r.summary.Place = origin.Place
		}
	}
	return r
}

// origin returns the span below parent where the error began: the innermost of the services that
// failed with the same error. It is nil if there is none.
func (s *summary) origin(parent int) *event {
	for i, e := range slices.Backward(s.Spans) {
		if e.Parent == parent && e.Kind == string(trace.Service) && e.Error == s.Error && e.Place != "" {
			return cmp.Or(s.origin(i), &s.Spans[i])
		}
	}
	return nil
}

// cut copies a text, which may be a part of something larger, and keeps its beginning.
func cut(s string) string {
	if len(s) > longest {
		return strings.ToValidUTF8(s[:longest], "") + "…"
	}
	return strings.Clone(s)
}

// size is about how much memory a record takes.
func (r *record) size() int64 {
	n := 600 + len(r.input) + len(r.output) + len(r.context) + len(r.summary.Error) + len(r.summary.Path)
	for i := range r.summary.Spans {
		n += 150 + len(r.summary.Spans[i].Error)
	}
	return int64(n)
}

// shown returns a message as the API has it.
func (r *record) shown(node, tag string) api.Message {
	s := &r.summary
	m := api.Message{
		ID: idOf(r.id, tag), CID: r.cid, At: r.at.UTC(), Node: node, Transport: s.Transport, Channel: s.Channel, Service: s.Service, Version: s.Version,
		Source: s.Source, Attempt: s.Attempt, Outcome: outcomes[r.outcome], Status: s.Status, TookMS: millis(s.Took), Slow: r.slow, Code: s.Code, Error: s.Error, Place: s.Place,
		User: s.User, Client: s.Client, Method: s.Method, Path: s.Path, BytesIn: s.In, BytesOut: s.Out, Phases: phases(s.Spans),
		Input: s.HasIn, Output: s.HasOut, Resent: s.Resent, DeadLetter: s.Letter,
	}
	m.Identity = cmp.Or(s.sharedIdentity(), m.ID)
	if s.Retrying {
		m.State = api.MessageRetrying
	}
	return m
}

func millis(us int64) float64 { return float64(us) / 1000 }

// phases tells what the time went to: of each service without what it called.
func phases(spans []event) []api.Phase {
	own := make([]int64, len(spans))
	for i, s := range spans {
		own[i] += s.Took
		if s.Parent >= 0 && s.Parent < i {
			own[s.Parent] -= s.Took
		}
	}
	var out []api.Phase
	at := map[[2]string]int{}
	for i, s := range spans {
		key := [2]string{s.Kind, s.Name}
		place, known := at[key]
		if !known {
			place = len(out)
			at[key] = place
			out = append(out, api.Phase{Kind: s.Kind, Name: s.Name})
		}
		out[place].TookMS += millis(max(0, own[i]))
	}
	return out
}

// spans returns the message itself and all that was done for it.
func (r *record) spans(node, tag string) []api.Span {
	s, id := &r.summary, idOf(r.id, tag)
	name := cmp.Or(s.Source, s.Channel, s.Transport)
	if s.Path != "" {
		name = s.Method + " " + s.Path
	}
	out := []api.Span{{
		ID: s.Trace, Parent: s.Caller, Message: id, Node: node, Kind: "message", Name: name, Start: r.at.UTC(), TookMS: millis(s.Took),
		Code: s.Code, Error: s.Error, Place: s.Place,
	}}
	for i, e := range s.Spans {
		out = append(out, api.Span{
			ID: spanID(s.Trace, i), Parent: spanID(s.Trace, e.Parent), Message: id, Node: node, Kind: e.Kind, Name: e.Name, Operation: e.Does, Version: e.Version,
			Start: r.at.Add(time.Duration(e.Began) * time.Microsecond).UTC(), TookMS: millis(e.Took), Code: e.Code, Error: e.Error, Place: e.Place,
		})
	}
	return out
}

// spanID returns the id of a span in the whole trace, as other nodes refer to it.
func spanID(exchange string, span int) string {
	e := trace.Exchange{}
	if raw, err := hex.DecodeString(exchange); err == nil {
		copy(e.Span[:], raw)
	}
	id := e.SpanID(span)
	return hex.EncodeToString(id[:])
}

func (s *summary) encode() []byte {
	text, err := json.Marshal(s)
	if err != nil { // texts, numbers and lists of them are always JSON
		return []byte("{}")
	}
	return text
}

// newTag returns what tells the messages of a node from those of others.
func newTag(node string) string {
	return strings.ToLower(node[max(0, len(node)-6):])
}
