// Package http is the target that sends each result as an HTTP request.
package http

import (
	"net/http"
	"regexp"
	"slices"
	"strings"
	"unicode/utf16"

	"signalbox.internal/node/internal/payload/verdict"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/response"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library"
	"signalbox.internal/node/service"
)

// Options are the settings of an HTTP target.
type Options struct {
	response.TargetOptions
	Method    string `json:"method"`
	Path      string `json:"path,omitzero"`
	MediaType string `json:"mediaType,omitzero"`

	Batch *BatchOptions `json:"-"` // optional
}

var (
	notInPath     = reject.Reason{Code: "path_invalid", Text: "{value} cannot be part of a URL's path"}
	breakInHeader = reject.Reason{Code: "header_invalid", Text: "the header {name} contains a line break"}

	placeholder = regexp.MustCompile(`\{([^{}]+)\}`)
	xmlType     = regexp.MustCompile(`(?i)[/+]xml\b`)
)

type target struct {
	Options
	placeholders []string
	bodyField    string // the field of a request that has a result's json: json, xml, text or multipart
}

// New returns a writer that sends each result, {params, query, headers, json | blob}, as a request with an
// Idempotency-Key.
func New(options Options) pipeline.Writer {
	t := &target{Options: options, bodyField: bodyFieldOf(options.MediaType)}
	for _, match := range placeholder.FindAllStringSubmatch(t.Path, -1) {
		t.placeholders = append(t.placeholders, match[1])
	}
	requests := &pipeline.RequestWriter{Start: func(run *pipeline.Run) (pipeline.Send, error) {
		return t.Sender(run, t.Method, func(result any, key string) (any, error) { return t.send(run, value.AsObject(result), key) }), nil
	}}
	if strings.EqualFold(t.Method, http.MethodPut) || strings.EqualFold(t.Method, http.MethodPatch) {
		requests.Resource = &pipeline.Resource{Name: t.Path, KeyOf: t.resourceOf, IsReplaced: strings.EqualFold(t.Method, http.MethodPut)}
	}
	intent := t.Intent("http", value.Of("method", t.Method, "path", t.Path, "media_type", t.MediaType))
	writer := pipeline.Writer{Request: requests, Check: t.check, Intent: intent}
	if t.Batch != nil {
		requests.Start, requests.Batch = t.startAlone, t.batching()
		writer.Show, writer.Intent = t.Batch.show, intent.With(value.Of("batch", t.Batch.settings()))
	}
	return writer
}

func bodyFieldOf(mediaType string) string {
	switch mediaType = strings.ToLower(mediaType); {
	case xmlType.MatchString(mediaType):
		return "xml"
	case strings.Contains(mediaType, "x-www-form-urlencoded"):
		return "text"
	case strings.HasPrefix(mediaType, "multipart/"):
		return "multipart"
	}
	return "json"
}

func (t *target) check(_ *pipeline.Run, result any) error {
	params := value.AsObject(value.Get(result, "params"))
	for _, name := range t.placeholders {
		if !fitsPath(value.String(value.Or(params.Get(name), ""))) {
			return notInPath.New("value", reject.Values(params, name))
		}
	}
	for name, v := range value.AsObject(value.Get(result, "headers")).All() {
		if strings.ContainsAny(value.String(v), "\r\n") {
			return breakInHeader.New("name", name)
		}
	}
	if t.Batch != nil {
		return t.Batch.check(result)
	}
	return nil
}

// fitsPath reports whether a text is not empty, and cannot lead to another level of a path.
func fitsPath(text string) bool {
	for part := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '/' || r == '\\' }) {
		if part == "." || part == ".." {
			return false
		}
	}
	return text != ""
}

// resourceOf returns "" for a request with neither placeholders nor a query, which may name its resource in its body.
// The member of a batch needs a key.
func (t *target) resourceOf(result any) (string, error) {
	if t.Batch != nil && t.Batch.Key == nil {
		return "", nil
	}
	var values []string
	for _, name := range t.placeholders {
		values = append(values, value.String(value.Get(result, "params", name)))
	}
	if values == nil {
		for name, v := range response.WithoutNulls(value.Get(result, "query")).All() {
			values = append(values, name+","+value.String(v))
		}
		slices.SortFunc(values, func(a, b string) int { return slices.Compare(utf16.Encode([]rune(a)), utf16.Encode([]rune(b))) })
	}
	if t.Batch != nil {
		values = append(values, t.Batch.keyOfMember(result))
	}
	if values == nil {
		return "", nil
	}
	return value.JSON(value.Strings(values)), nil
}

// bodyOf returns the field of the request that has the body of a result, and its value.
func (t *target) bodyOf(result *value.Object) (field string, body any, err error) {
	body = result.Get("json")
	switch blob := result.Get("blob"); {
	case blob != nil:
		return "blob", blob, nil
	case t.MediaType == "" || t.bodyField == "xml":
		return t.bodyField, body, nil
	case t.bodyField != "text":
		return t.bodyField, value.Or(body, value.Of()), nil
	}
	values, err := pipeline.LibraryValue("form.format", "values", response.WithoutNulls(body))
	if err != nil {
		return "", nil, err
	}
	text, err := library.FormatForm(values)
	return t.bodyField, text, pipeline.LibraryError(err)
}

func hasHeader(headers *value.Object, name string) bool {
	return slices.ContainsFunc(headers.Keys(), func(key string) bool { return strings.EqualFold(key, name) })
}

func cannotEncode(e *service.Error) bool { return pipeline.Unsendable(e) || e.Code == "xml.value" }

func (t *target) request(run *pipeline.Run, result, headers *value.Object) (*response.Response, error) {
	field, body, err := t.bodyOf(result)
	if err != nil {
		return nil, err
	}
	var contentType any
	if t.MediaType != "" {
		contentType = t.MediaType
	}
	return response.Request(run, t.Connection, value.Of(
		"method", t.Method, "path", t.Path, "headers", headers,
		"params", response.WithoutNulls(result.Get("params")), "query", response.WithoutNulls(result.Get("query")),
		field, body, "contentType", contentType,
	))
}

// send sends a result, and returns the fields of the response if something uses them.
func (t *target) send(run *pipeline.Run, result *value.Object, key string) (any, error) {
	r, sent, err := t.exchange(run, result, key)
	if err != nil {
		return nil, err
	}
	return t.judge(run, r, sent)
}

// exchange returns the response to a result, and the request as the verdict on that needs it.
func (t *target) exchange(run *pipeline.Run, result *value.Object, key string) (*response.Response, verdict.Request, error) {
	headers := response.WithoutNulls(result.Get("headers"))
	if !hasHeader(headers, "idempotency-key") {
		headers = headers.With("Idempotency-Key", key)
	}
	r, err := t.request(run, result, headers)
	if err != nil {
		return nil, verdict.Request{}, run.Rejecting(err, cannotEncode)
	}
	return r, verdict.Request{
		Method: t.Method, Sent: value.Append(nil, []any{result.Get("json"), result.Get("query")}),
		NamesResource: value.Or(result.Get("params"), result.Get("query")) != nil, OwnLogin: hasHeader(headers, "authorization"),
	}, nil
}

// judge fails unless a response is a success, and returns its fields if something uses them.
func (t *target) judge(run *pipeline.Run, r *response.Response, sent verdict.Request) (_ any, err error) {
	var v verdict.Verdict
	if isEmptySuccess := r.OK() && r.HasText && r.Text == "" && r.Redirects == nil; !isEmptySuccess {
		if v, err = t.Check(run, r, sent); err != nil {
			return nil, err
		}
	}
	if !t.ReturnsResponse && t.SuccessWhen == nil {
		return nil, nil
	}
	fields := fieldsOf(r, v.Document)
	return fields, t.CheckCondition(run, r, sent, fields)
}

// fieldsOf returns the fields of a response. Unless it is empty, text replaces its body.
func fieldsOf(r *response.Response, text string) *value.Object {
	var document any
	switch {
	case !r.OK():
	case text != "":
		document = response.DocumentOf(&response.Response{Headers: r.Headers, Text: text})
	default:
		document = response.DocumentOf(r)
	}
	for _, step := range r.Redirects {
		if step.Status == http.StatusSeeOther {
			return response.FieldsOf(document, step.Status, step.Location)
		}
	}
	return response.FieldsOf(document, r.Status, r.Headers["location"])
}
