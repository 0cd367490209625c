package quickjs

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/library"
	"signalbox.internal/node/service"
)

// fault is an error as it crosses between node and script, behind faultMark.
type fault struct {
	Kind    string          `json:"kind,omitempty"` // of what a script threw: service, internal, memory or stack
	Code    string          `json:"code,omitempty"`
	Message string          `json:"message"`
	Status  int             `json:"status,omitempty"`
	Details json.RawMessage `json:"details,omitempty"`
	Cause   int             `json:"cause,omitempty"` // number of the cause that the task keeps
	Stack   string          `json:"stack,omitempty"`
	Causes  []string        `json:"causes,omitempty"`

	Unhandled bool `json:"unhandled,omitempty"` // it is the reason of a promise rejection without a handler
	Named     bool `json:"named,omitempty"`     // its class is not Error itself
}

// unhandledPrefix starts the text of a fault that is Unhandled.
const unhandledPrefix = "unhandled promise rejection: "

// text describes what was thrown, with its code and causes.
func (f fault) text() string {
	text := strings.Join(append([]string{f.Message}, f.Causes...), "; caused by ")
	if f.Kind == "service" {
		text = f.Code + ": " + text
	}
	if f.Unhandled {
		text = unhandledPrefix + text
	}
	return text
}

// faultMark begins a fault; JSON never begins with it.
const faultMark = "\x01"

func isFault(text string) bool { return strings.HasPrefix(text, faultMark) }

// decodeFault reads what a script threw; false when text is no fault.
func decodeFault(text string) (f fault, ok bool) {
	text, ok = strings.CutPrefix(text, faultMark)
	if !ok || json.Unmarshal([]byte(text), &f) != nil {
		return fault{}, false
	}
	return f, true
}

// encodeFault makes text of the error of a host operation.
func encodeFault(err error) string {
	f := fault{Code: service.CodeInternal, Message: "the operation failed"}
	var e *service.Error
	if c, ok := errors.AsType[*caused](err); ok {
		e, f.Cause = c.error, c.cause
	} else if l, ok := errors.AsType[*library.Error](err); ok {
		e = &service.Error{Code: l.Code, Message: l.Message, Details: l.Details}
	} else {
		e = service.AsError(err)
	}
	f.Code, f.Message, f.Status = e.Code, e.Message, e.Status
	if e.Details != nil {
		if details, err := json.Marshal(e.Details); err == nil {
			f.Details = details
		}
	}
	text, err := json.Marshal(f)
	if err != nil {
		return faultMark + `{"code":"internal","message":"the operation failed"}`
	}
	return faultMark + string(text)
}

// thrown makes the call's error of what the script threw.
func (t *task) thrown(text string) *service.Error {
	f, ok := decodeFault(text)
	if !ok {
		t.spoilt = true
		return internal(errors.New("cannot decode the script's error"))
	}
	switch f.Kind {
	case "memory":
		t.spoilt = true
		return t.outOfMemory(t.module.mapper.stack(f.Stack))
	case "stack":
		t.spoilt = true
		return overflow(t.module.mapper.stack(f.Stack))
	case "service":
		if !f.Unhandled { // otherwise it is a defect of the service, whatever the status says
			return t.serviceError(f)
		}
	}
	if strings.Contains(f.Message, "InternalError: out of memory") { // what a host operation gave did not fit in
		t.spoilt = true
		return t.outOfMemory(t.module.mapper.stack(f.Stack))
	}
	cause := errors.New(f.text())
	if original := t.original(f); original.Cause != nil {
		cause = fmt.Errorf("%s (%w)", f.text(), original.Cause)
	}
	e := internal(cause)
	e.Stack = t.module.mapper.stack(f.Stack)
	if f.Named {
		e.Diagnosis = base.NewCause(base.CauseException)
	}
	return e
}

// serviceError makes the error that a service means its caller to see.
func (t *task) serviceError(f fault) *service.Error {
	e := &service.Error{Code: f.Code, Message: f.Message, Status: f.Status}
	if e.Code == "" {
		e.Code = service.CodeInternal
	}
	if len(f.Details) > 0 && string(f.Details) != "null" {
		e.Details = f.Details
	}
	original := t.original(f)
	if original.Code == e.Code {
		e.Rejection, e.Public, e.Diagnosis = original.Rejection, original.Public, original.Diagnosis
	}
	if e.Cause = original.Cause; e.Cause == nil && len(f.Causes) > 0 {
		e.Cause = errors.New(strings.Join(f.Causes, "; caused by "))
	}
	if e.HTTPStatus() >= http.StatusInternalServerError { // the log shows it; a caller's own fault needs none
		e.Stack = t.module.mapper.stack(f.Stack)
	}
	return e
}

// original returns the remembered error that a fault refers to, or an empty one.
func (t *task) original(f fault) *service.Error {
	if i := f.Cause - t.forgotten - 1; i >= 0 && i < len(t.causes) {
		return t.causes[i]
	}
	return &service.Error{}
}
