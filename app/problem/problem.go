// Package problem has how the app refuses: problems with a stable code, faults of an input with
// their places, and the strict reading of a request's body.
//
// What another package's error means for a user is decided in app.
package problem

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"slices"
	"strconv"
	"time"

	"signalbox.internal/app/private"
	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/odb/message"
)

// MaxBody is the largest body of a request to the app itself.
const MaxBody = 4 << 20

// Refuse makes a problem.
func Refuse(status int, code, format string, args ...any) *api.Problem {
	return &api.Problem{Status: status, Code: code, Detail: fmt.Sprintf(format, args...)}
}

// Faults collects what is wrong with an input.
type Faults struct{ p api.Problem }

// Add notes a fault at a JSON pointer.
func (f *Faults) Add(pointer, format string, args ...any) {
	f.Report(pointer, &message.Notice{Text: fmt.Sprintf(format, args...)})
}

// Report is [Faults.Add] for a message of the catalog.
func (f *Faults) Report(pointer string, n *message.Notice) {
	f.p.Errors = slices.Grow(f.p.Errors, 1)[:len(f.p.Errors)+1]
	fault := &f.p.Errors[len(f.p.Errors)-1]
	fault.Pointer, fault.Message, fault.Cause = pointer, n.Text, n.Cause
}

// Err is a problem with all faults; nil when there are none.
func (f *Faults) Err() error {
	if len(f.p.Errors) == 0 {
		return nil
	}
	f.p.Status, f.p.Code, f.p.Detail = http.StatusUnprocessableEntity, api.CodeInvalid, "invalid input"
	f.p.Diagnosis = message.NewCause(base.CauseInputInvalid)
	return &f.p
}

// Write answers with p.
func Write(w http.ResponseWriter, p *api.Problem) {
	p.Type, p.Title = "about:blank", http.StatusText(p.Status)
	text, err := json.Marshal(p)
	if err != nil { // a problem is made of texts and raw JSON that was read before
		text = []byte(`{"type":"about:blank","code":"internal"}`)
	}
	if p.RetryAfter > 0 {
		w.Header().Set("Retry-After", strconv.Itoa(int(max(p.RetryAfter, time.Second).Seconds())))
	}
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(p.Status)
	_, _ = w.Write(text)
}

// Decode reads the body of a request strictly; an empty one is the zero value.
func Decode[T any](r *http.Request) (T, error) { return DecodeUpTo[T](r, MaxBody) }

// DecodeUpTo is [Decode] for a body of at most limit bytes.
func DecodeUpTo[T any](r *http.Request, limit int64) (T, error) {
	var in T
	text, err := io.ReadAll(http.MaxBytesReader(nil, r.Body, limit))
	if err != nil {
		if _, ok := errors.AsType[*http.MaxBytesError](err); ok {
			return in, Refuse(http.StatusRequestEntityTooLarge, api.CodeTooLarge, "the request body exceeds %d MiB", limit>>20)
		}
		return in, Refuse(http.StatusBadRequest, api.CodeBadRequest, "the request body is truncated")
	}
	if len(bytes.TrimSpace(text)) == 0 {
		return in, nil
	}
	if kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type")); err != nil || kind != "application/json" {
		return in, Refuse(http.StatusUnsupportedMediaType, api.CodeMediaType, "the request body must be application/json")
	}
	if err := private.Decode(text, &in); err != nil {
		return in, Refuse(http.StatusBadRequest, api.CodeBadRequest, "invalid request body: %v", err)
	}
	return in, nil
}
