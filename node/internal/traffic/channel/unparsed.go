package channel

import (
	"encoding/base64"
	"encoding/json"
	"unicode/utf8"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/platform/problem"
	"signalbox.internal/node/library"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
)

// prepareUnparsed adds the raw request details to the call if the service parses its own input. It
// reports whether the body must be passed to the service unparsed.
func (x *exchange) prepareUnparsed() bool {
	spec := x.e.spec
	if info, _ := x.m.services.Get(spec.Service); !info.Unparsed {
		return false
	}
	x.format = choose(nil, spec.Answer) // such a service also handles Accept itself
	x.info.Unparsed = &service.Unparsed{
		Format: spec.Body, Merge: x.merges(), Channel: x.e.name, Host: x.r.Host, RawQuery: x.r.URL.RawQuery,
		ResponseType: x.e.headers.Get("Content-Type"), SecurityType: x.securityType,
	}
	if spec.Body == "auto" {
		_, multipart := x.multipartBoundary()
		return !multipart && payload.MediaOf(x.r.Header.Get("Content-Type"), spec.Body).Kind != payload.Form
	}
	return payload.FormatOf(spec.Body).Unparsed
}

// inputUnparsed passes the request body to the service without decoding it, regardless of its
// Content-Type. Valid JSON is passed as JSON, so that the message log can show and redact it. Other
// bodies become a string, in base64 if they are not UTF-8.
func (x *exchange) inputUnparsed() *problem.Doc {
	body, p := x.readBody(payload.Media{Kind: payload.Text})
	switch u := x.info.Unparsed; {
	case p != nil:
	case !utf8.Valid(body):
		u.Encoding, x.call.Input = "base64", append(base64.StdEncoding.AppendEncode([]byte{'"'}, body), '"')
	case library.CheckDepth(body, 0) == nil && json.Valid(body):
		u.Encoding, x.call.Input = "json", body
	default:
		u.Encoding, x.call.Input = "text", ordered.AppendText(nil, string(body))
	}
	return p
}
