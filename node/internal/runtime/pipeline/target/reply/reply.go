// Package reply is the target that responds to the HTTP request of a run.
package reply

import (
	"net/http"
	"strings"
	"unicode"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// Limits of a reply, in bytes.
const (
	maxBody   = 4 << 20
	maxHeader = 8 << 10
)

// MediaTypes has the type of each kind of body, by the member of a result that holds it. It is read-only.
var MediaTypes = map[string]string{"json": "application/json", "xml": "application/xml", "text": "text/plain"}

var (
	tooLarge      = reject.Reason{Code: "reply_too_large", Text: "the reply exceeds the limit of 4 MiB; map fewer fields or rows"}
	invalidHeader = reject.Reason{
		Code: "reply_header",
		Text: "the header {name} of the reply has a line break or another control character, or exceeds the limit of 8 KiB",
	}
)

// Options are the settings of a reply target.
type Options struct {
	Status int
	Body   string // json, xml or text; empty without a body
}

// New returns a writer for the result {BODY, headers}. It only prepares [pipeline.Call.Reply], which the loop sends
// once the run has succeeded.
func New(options Options) pipeline.Writer {
	start := func(run *pipeline.Run) (pipeline.Send, error) {
		return func(result any, _, _ string) (_ any, err error) {
			run.Reply, err = options.encode(run, result)
			return nil, err
		}, nil
	}
	check := func(run *pipeline.Run, result any) error {
		_, err := options.encode(run, result)
		return err
	}
	return pipeline.Writer{
		Request: &pipeline.RequestWriter{Start: start},
		Check:   check,
		Intent:  &pipeline.Intent{Kind: "reply", Settings: value.Of("status", value.Int(options.Status))},
	}
}

func (o Options) encode(run *pipeline.Run, result any) (*service.Reply, error) {
	if err := pipeline.CheckNoBlob(result); err != nil {
		return nil, err
	}
	header, err := headerOf(value.AsObject(value.Get(result, "headers")))
	if err != nil {
		return nil, err
	}
	body, err := o.bodyOf(value.Get(result, o.Body))
	if err != nil {
		return nil, run.Rejecting(err, func(*service.Error) bool { return true })
	}
	if len(body) > maxBody {
		return nil, tooLarge.New()
	}
	return &service.Reply{Status: o.Status, Header: header, ContentType: o.contentType(), Raw: body}, nil
}

func (o Options) contentType() string {
	switch o.Body {
	case "json":
		return MediaTypes["json"]
	case "xml":
		return MediaTypes["xml"] + "; charset=utf-8"
	}
	return MediaTypes["text"] + "; charset=utf-8"
}

// bodyOf never returns nil without an error, because the channel would then send the run's counts.
func (o Options) bodyOf(content any) ([]byte, error) {
	switch o.Body {
	case "json":
		return value.Append(nil, value.Or(content, value.Null)), nil
	case "xml":
		text, err := pipeline.FormatXML(content, true)
		return []byte(text), err
	}
	return []byte(textOf(content)), nil
}

func textOf(v any) string { return value.String(value.Or(v, "")) }

func headerOf(fields *value.Object) (http.Header, error) {
	header := make(http.Header, fields.Len())
	for name, v := range fields.All() {
		if value.IsMissing(v) {
			continue
		}
		text := textOf(v)
		if len(text) > maxHeader || strings.ContainsFunc(text, unicode.IsControl) {
			return nil, invalidHeader.New("name", name)
		}
		header.Set(name, text)
	}
	return header, nil
}
