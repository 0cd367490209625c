package service

import (
	"cmp"
	"encoding/json"
	"net/http"
	"strings"
	"time"

	"signalbox.internal/node/trace"
)

// begin has a root call noted that nobody began an exchange for.
func begin(t *trace.Tracer, c *Call) {
	e := t.Begin(c.CID, time.Now())
	if e == nil {
		return
	}
	c.Exchange, e.Transport, e.In = e, c.Channel, int64(len(c.Input))
	e.Call = c
	e.Track(c.inherited...)
	if c.User != nil {
		e.Security, e.User = c.User.Security, c.User.Name
	}
	if c.Job != nil {
		e.Source, e.Attempt = c.Job.Name, c.Job.Attempt
	}
}

// note says in the exchange of a root call what was called and what became of it.
func note(c *Call, out []byte, err *Error) {
	e := c.Exchange
	if e == nil {
		return
	}
	e.Service, e.Version, e.Input, e.Output = c.Service, c.Version(), c.Input, out
	if c.Reply.Raw != nil {
		e.Output, e.OutputType = c.Reply.Raw, cmp.Or(c.Reply.ContentType, "application/octet-stream")
	}
	if c.Reply.Blob != nil {
		e.Output, _ = json.Marshal(c.Reply.Blob) // its description; a Blob always encodes
	}
	e.Out = int64(len(e.Output)) // a channel knows better
	e.Status, e.Fault = cmp.Or(c.Reply.Status, http.StatusOK), e.Origin(err.Fault())
	if err != nil {
		e.Status = e.Fault.Status
	}
}

// Fault returns what operators are told of an error: with its cause and its place. A nil
// error is none.
func (e *Error) Fault() trace.Fault {
	if e == nil {
		return trace.Fault{}
	}
	f := trace.Fault{Status: e.HTTPStatus(), Code: e.Code, Message: e.Explained().Message, Place: place(e.Stack), Cause: e.Diagnosis}
	if e.Cause != nil && !strings.HasSuffix(e.Message, e.Cause.Error()) {
		f.Message += ": " + e.Cause.Error()
	}
	return f
}
