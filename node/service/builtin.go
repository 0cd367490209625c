package service

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"reflect"
	"strings"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/library"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/effect"
)

// Effects declares what the operations of the invoker, the engines and blobs do.
var Effects = effect.Declarations{
	"invoke":       effect.Transient | effect.InCluster, // nested operations have their own effects
	"parallel":     effect.Transient | effect.InCluster,
	"respond":      effect.Transient | effect.InCluster,
	"log":          effect.Transient | effect.InCluster,
	"track":        effect.Transient | effect.InCluster,
	"blob.release": effect.Transient | effect.InCluster,
	"remaining":    effect.Computes | effect.InCluster,
	"call":         effect.Computes | effect.InCluster,
	"blob":         effect.Computes | effect.InCluster,
}

// builtinOps are the operations that need nothing but the invoker:
//
//	invoke    {service, input}              → the other service's answer
//	parallel  {calls: [{service, input} | {op, args}]} → [{ok, value | error}], in order
//	respond   {status, headers, content_type, text | base64 | blob, filename, inline, body_missing} → null
//	log       {level, message, fields}      → null
//	track     {name, value}                 → null
//	remaining {}                            → milliseconds until the deadline
func builtinOps() map[string]Operation {
	return map[string]Operation{
		"invoke": opInvoke, "parallel": opParallel, "respond": opRespond, "log": opLog, "remaining": opRemaining, "track": opTrack,
	}
}

// DecodeArgs reads the arguments of a host operation strictly.
func DecodeArgs(op string, args json.RawMessage, into any) error {
	d := json.NewDecoder(bytes.NewReader(args))
	d.DisallowUnknownFields()
	err := d.Decode(into)
	if err == nil {
		if _, err = d.Token(); errors.Is(err, io.EOF) {
			return nil
		}
		err = errors.New("unexpected data after the JSON object")
	}
	return Errorf(http.StatusInternalServerError, CodeArguments, "invalid arguments for %s: %s", op, explainArgs(err, args, reflect.TypeOf(into)))
}

type invokeArgs struct {
	Service string          `json:"service"`
	Input   json.RawMessage `json:"input"`
}

func opInvoke(ctx context.Context, c *Call, args json.RawMessage) (any, error) {
	var a invokeArgs
	if err := DecodeArgs("invoke", args, &a); err != nil {
		return nil, err
	}
	out, err := c.Invoke(ctx, a.Service, a.Input)
	return json.RawMessage(out), err
}

func opRespond(_ context.Context, c *Call, args json.RawMessage) (any, error) {
	var a struct {
		Status      int               `json:"status"`
		Headers     map[string]string `json:"headers"`
		ContentType string            `json:"content_type"`
		Text        *string           `json:"text"`
		Base64      []byte            `json:"base64"`
		Blob        *Blob             `json:"blob"`
		Filename    string            `json:"filename"`
		Inline      bool              `json:"inline"`
		BodyMissing bool              `json:"body_missing"` // the call fails unless it has a result to send instead
	}
	if err := DecodeArgs("respond", args, &a); err != nil {
		return nil, err
	}
	if a.Status != 0 && (a.Status < 200 || a.Status > 599) {
		return nil, Errorf(http.StatusInternalServerError, CodeArguments, "respond: the status %d is not between 200 and 599", a.Status)
	}
	header := http.Header{}
	for name, value := range a.Headers {
		if strings.ContainsAny(name+value, "\r\n\x00") || name == "" {
			return nil, Errorf(http.StatusInternalServerError, CodeArguments, "respond: invalid header %q", name)
		}
		header.Set(name, value)
	}
	c.Reply = Reply{Status: a.Status, Header: header, ContentType: a.ContentType, Raw: a.Base64}
	c.bodyMissing = a.BodyMissing
	if a.Blob != nil && (a.Text != nil || a.Base64 != nil) {
		return nil, Errorf(http.StatusInternalServerError, CodeArguments, "respond: blob cannot be combined with text or base64")
	}
	if a.Blob != nil {
		a.Filename = cmp.Or(a.Filename, baseName(a.Blob.Name))
	}
	if a.Filename != "" || a.Inline {
		c.Reply.offerAs(a.Filename, a.Inline)
	}
	if a.Blob != nil {
		return nil, c.SendBlob(*a.Blob)
	}
	if a.Text == nil {
		return nil, nil
	}
	kind := cmp.Or(header.Get("Content-Type"), a.ContentType)
	text, err := charset.Typed(kind, []byte(*a.Text))
	if err != nil {
		return nil, Errorf(http.StatusInternalServerError, CodeArguments, "respond: the text cannot be encoded as %s: %v", kind, err)
	}
	c.Reply.Raw = text
	return nil, nil
}

// logFields are the fields of a line as JSON: they are only read when the line is
// written.
type logFields json.RawMessage

// UnmarshalJSON implements [json.Unmarshaler].
func (f *logFields) UnmarshalJSON(data []byte) error {
	if data[0] != '{' && data[0] != 'n' {
		return errors.New("fields is not an object")
	}
	*f = bytes.Clone(data)
	return nil
}

// LogValue implements [slog.LogValuer]. Numbers keep every digit.
func (f logFields) LogValue() slog.Value {
	fields := map[string]any(nil)
	d := json.NewDecoder(bytes.NewReader(f))
	d.UseNumber()
	if err := d.Decode(&fields); err != nil && len(f) > 0 {
		return slog.StringValue(string(f))
	}
	return slog.AnyValue(fields)
}

func opLog(ctx context.Context, c *Call, args json.RawMessage) (any, error) {
	var a struct {
		Level   string    `json:"level"`
		Message string    `json:"message"`
		Fields  logFields `json:"fields"`
	}
	if err := DecodeArgs("log", args, &a); err != nil {
		return nil, err
	}
	level := slog.LevelInfo
	if a.Level != "" && level.UnmarshalText([]byte(a.Level)) != nil {
		return nil, Errorf(http.StatusInternalServerError, CodeArguments, "log: the level %q is not debug, info, warn or error", a.Level)
	}
	c.inv.log.LogAttrs(ctx, level, base.TextServiceLog, slog.String("service", c.Service), slog.String("cid", c.CID), //nolint:sloglint // a constant of another package
		slog.String("message", a.Message), slog.Any("fields", a.Fields))
	return nil, nil
}

func opRemaining(ctx context.Context, _ *Call, _ json.RawMessage) (any, error) {
	deadline, ok := ctx.Deadline()
	if !ok {
		return nil, nil
	}
	return max(0, time.Until(deadline).Milliseconds()), nil
}

// libraryError makes a library error one that services understand: the fault
// is the service's own, so the status is 500 unless the service catches it.
func libraryError(err error) error {
	if err == nil {
		return nil
	}
	if e, ok := errors.AsType[*library.Error](err); ok {
		return &Error{Code: e.Code, Message: e.Message, Details: e.Details, Status: http.StatusInternalServerError}
	}
	return fmt.Errorf("library: %w", err)
}
