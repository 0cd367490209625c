package http

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/number"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
)

// arguments are those of http.request.
type arguments struct {
	connector.On
	Method      string                     `json:"method"`
	Path        string                     `json:"path"`
	Params      map[string]json.RawMessage `json:"params"`
	EmptyParams bool                       `json:"empty_params"` // for Zato services
	Query       map[string]json.RawMessage `json:"query"`
	Headers     map[string]json.RawMessage `json:"headers"`
	JSON        json.RawMessage            `json:"json"`
	Text        *string                    `json:"text"`
	Base64      *string                    `json:"base64"`
	Blob        *service.Blob              `json:"blob"`
	Multipart   *service.Parts             `json:"multipart"`
	Gzip        bool                       `json:"gzip"`
	As          string                     `json:"as" enum:"text,base64,blob"`
	ContentType string                     `json:"content_type"`
	TimeoutMS   int64                      `json:"timeout_ms"`
	Retry       *bool                      `json:"retry"`

	read request // what they say
}

// ReadQuick implements [connector.Quick].
func (a *arguments) ReadQuick(raw json.RawMessage) bool {
	good := true
	object := ordered.Members(raw, func(name string, value json.RawMessage) { good = good && a.readMember(name, value) })
	return object && good
}

// readMember returns false unless a member is one of the usual ones, with its usual type.
func (a *arguments) readMember(name string, value json.RawMessage) (ok bool) {
	switch name {
	case "connection":
		a.Connection, ok = ordered.Text(value)
	case "method":
		a.Method, ok = ordered.Text(value)
	case "path":
		a.Path, ok = ordered.Text(value)
	case "content_type":
		a.ContentType, ok = ordered.Text(value)
	case "params":
		ok = readMembers(value, &a.Params)
	case "query":
		ok = readMembers(value, &a.Query)
	case "headers":
		ok = readMembers(value, &a.Headers)
	case "json":
		a.JSON, ok = slices.Clone(value), true // net/http can still read it after the operation has returned
	}
	return ok
}

func readMembers(object json.RawMessage, into *map[string]json.RawMessage) bool {
	if *into == nil {
		*into = map[string]json.RawMessage{}
	}
	return ordered.Members(object, func(name string, value json.RawMessage) { (*into)[name] = value })
}

// Read implements [connector.Reader].
func (a *arguments) Read(operation string) (err error) {
	if a.read, err = a.request(); err != nil {
		return connector.WrongArgs(operation, a.Connection, err)
	}
	return nil
}

// request turns the arguments into what Go code would hand in.
func (a arguments) request() (request, error) {
	r := request{Method: a.Method, Path: a.Path, EmptyParams: a.EmptyParams, ContentType: a.ContentType, Query: url.Values{}}
	var err error
	if r.Params, err = scalars("params", a.Params); err != nil {
		return r, err
	}
	if r.Header, err = scalars("headers", a.Headers); err != nil {
		return r, err
	}
	for name, raw := range a.Query {
		if r.Query[name], err = scalarList(raw); err != nil {
			return r, fmt.Errorf("query.%s %w", name, err)
		}
	}
	if a.TimeoutMS < 0 || a.TimeoutMS > int64(24*time.Hour/time.Millisecond) {
		return r, fmt.Errorf("timeout_ms is %d; expected a positive number of milliseconds, up to one day", a.TimeoutMS)
	}
	r.Timeout = time.Duration(a.TimeoutMS) * time.Millisecond
	if a.Retry != nil {
		r.Retry = retryNever
		if *a.Retry {
			r.Retry = retryKeyed
		}
	}
	if a.As != "" && a.As != asText && a.As != asBase64 && a.As != asBlob {
		return r, fmt.Errorf("as is %.40q; expected text, base64 or blob", a.As)
	}
	return r, a.body(&r)
}

// body fills in the body and the default of its type.
func (a arguments) body(r *request) error {
	given, usual := 0, ""
	if len(a.JSON) > 0 {
		given, usual, r.Body = given+1, "application/json", a.JSON
	}
	if a.Text != nil {
		given, usual, r.Body = given+1, "text/plain; charset=utf-8", []byte(*a.Text)
	}
	if a.Base64 != nil {
		b, err := base64.StdEncoding.DecodeString(*a.Base64)
		if err != nil {
			return errors.New("base64 is not valid base64")
		}
		given, usual, r.Body = given+1, "application/octet-stream", b
	}
	if a.Blob != nil {
		given, usual = given+1, cmp.Or(a.Blob.Type, "application/octet-stream")
	}
	if a.Multipart != nil {
		given++
	}
	switch {
	case given > 1:
		return errors.New("only one of json, text, base64, blob and multipart can be set")
	case given == 0 && a.Gzip:
		return errors.New("gzip requires a request body")
	case service.HasBlob(a.JSON):
		return errors.New("json contains a blob, whose bytes would not be sent; pass it as blob or in multipart")
	}
	if r.ContentType == "" {
		r.ContentType = usual
	}
	kind := r.ContentType
	for name, value := range r.Header {
		if strings.EqualFold(name, "Content-Type") && a.ContentType == "" {
			r.ContentType, kind = "", value // the header says it
		}
	}
	if a.Base64 != nil || r.Body == nil || a.JSON != nil && !strings.Contains(strings.ToLower(kind), "charset") {
		return nil
	}
	text, err := charset.Typed(kind, r.Body)
	if err != nil {
		return fmt.Errorf("the body cannot be encoded as %s: %w", kind, err)
	}
	r.Body = text
	return nil
}

// scalars reads an object of texts, numbers and booleans as texts; numbers get no
// exponent.
func scalars(what string, raw map[string]json.RawMessage) (map[string]string, error) {
	values := make(map[string]string, len(raw))
	for name, text := range raw {
		v, err := scalar(text)
		if err != nil {
			return nil, fmt.Errorf("%s.%s %w", what, name, err)
		}
		values[name] = v
	}
	return values, nil
}

var errNotScalar = errors.New("is not a string, number or boolean")

func scalar(text json.RawMessage) (string, error) {
	if len(text) == 0 {
		return "", errNotScalar
	}
	switch text[0] {
	case '{', '[', 'n':
		return "", errNotScalar
	case '"':
		var s string
		err := json.Unmarshal(text, &s)
		return s, err
	}
	if text[0] == 't' || text[0] == 'f' {
		return string(text), nil
	}
	return number.Plain(string(text)), nil
}

// scalarList reads a scalar, a list of them, or null, which is an empty list.
func scalarList(text json.RawMessage) ([]string, error) {
	if len(text) == 0 || text[0] == 'n' {
		return nil, nil
	}
	if text[0] != '[' {
		v, err := scalar(text)
		return []string{v}, err
	}
	var elements []json.RawMessage
	if err := json.Unmarshal(text, &elements); err != nil {
		return nil, err
	}
	values := make([]string, len(elements))
	for i, e := range elements {
		v, err := scalar(e)
		if err != nil {
			return nil, err
		}
		values[i] = v
	}
	return values, nil
}
