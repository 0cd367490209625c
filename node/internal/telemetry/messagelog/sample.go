package messagelog

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/rehearsalapi"
	"signalbox.internal/odb/textfile"
)

// Sample is a successful input of a channel before it was decoded. Unlike a record, it is not a message of
// the log: no query finds it.
type Sample struct {
	CID    string    `json:"cid"`
	Time   time.Time `json:"-"`                // by the cluster's clock
	Reason string    `json:"reason,omitempty"` // a rehearsals.Reason code; if set, the remaining fields are empty

	Transport string         `json:"transport,omitempty"`
	Type      string         `json:"type,omitempty"` // the media type of Body
	Body      []byte         `json:"-"`
	User      *service.User  `json:"user,omitempty"`
	Request   *SampleRequest `json:"request,omitempty"` // nil unless the transport is HTTP

	MessageID string          `json:"message_id,omitempty"` // empty for a synchronous request
	Meta      json.RawMessage `json:"meta,omitempty"`
	External  bool            `json:"external,omitempty"` // see [service.Call.External]
}

// SampleRequest is the HTTP request of a [Sample].
type SampleRequest struct {
	Method       string            `json:"method"`
	Host         string            `json:"host"`
	Path         string            `json:"path"`            // escaped
	Query        string            `json:"query,omitempty"` // escaped
	Params       map[string]string `json:"params,omitempty"`
	Header       http.Header       `json:"header,omitempty"`
	Remote       string            `json:"remote"`
	SecurityType string            `json:"security_type,omitempty"`
	Identity     service.Identity  `json:"identity,omitzero"`
}

// stub returns a sample without content, which only counts.
func (s *Sample) stub(reason string) *Sample {
	return &Sample{CID: s.CID, Time: s.Time, Reason: reason}
}

// contextSize estimates the bytes of everything but the body.
func (s *Sample) contextSize() int64 {
	const overhead = 512
	size := overhead + len(s.CID) + len(s.MessageID) + len(s.Meta)
	if r := s.Request; r != nil {
		size += 2*len(r.Path) + len(r.Query)
		for name, values := range r.Header {
			for _, value := range values {
				size += len(name) + len(value)
			}
		}
	}
	return int64(size)
}

// withoutCredentials returns a copy of s without the values that may be credentials. Such a header retains its name;
// see [Sample.HiddenHeaders]. A query parameter is part of the input, so it leaves only a stub.
func (s *Sample) withoutCredentials() *Sample {
	clean := *s
	if s.Request != nil {
		r := *s.Request
		if slices.ContainsFunc(strings.Split(r.Query, "&"), isCredentialParameter) {
			return s.stub(rehearsalapi.ReasonRedacted)
		}
		r.Header = maps.Clone(r.Header)
		for name := range r.Header {
			if isCredentialHeader(name, nil) {
				r.Header[name] = []string{redactedText}
			}
		}
		clean.Request = &r
	}
	if bytes.Contains(s.Meta, []byte(`"headers"`)) {
		meta := s.Metadata()
		eachCredentialHeader(meta, func(headers map[string]any, name string) { headers[name] = redactedText })
		clean.Meta, _ = json.Marshal(meta) // it was decoded from JSON
	}
	return &clean
}

func isCredentialParameter(pair string) bool {
	escaped, _, _ := strings.Cut(pair, "=")
	name, err := url.QueryUnescape(escaped)
	return err != nil || isCredentialHeader(name, nil)
}

// eachCredentialHeader visits the headers of a broker's message that may hold a credential.
func eachCredentialHeader(meta map[string]any, visit func(headers map[string]any, name string)) {
	for key, value := range meta {
		nested, _ := value.(map[string]any)
		if key != "headers" {
			eachCredentialHeader(nested, visit)
			continue
		}
		for name := range nested {
			if isCredentialHeader(name, nil) {
				visit(nested, name)
			}
		}
	}
}

// HiddenHeaders returns the names of the headers whose values were not retained.
func (s *Sample) HiddenHeaders() (names []string) {
	if s.Request != nil {
		for name := range s.Request.Header {
			if isCredentialHeader(name, nil) {
				names = append(names, name)
			}
		}
	}
	eachCredentialHeader(s.Metadata(), func(_ map[string]any, name string) { names = append(names, name) })
	return names
}

// Metadata returns a new copy of the metadata that the message's source provided, or nil.
func (s *Sample) Metadata() (meta map[string]any) {
	d := json.NewDecoder(bytes.NewReader(s.Meta))
	d.UseNumber()
	_ = d.Decode(&meta) // it is empty or was encoded by the node
	return meta
}

// namedValues returns the parts of the context whose names messages.redact applies to.
func (s *Sample) namedValues() []any {
	values := []any{s.Metadata()}
	if s.User != nil {
		values = append(values, s.User.Claims)
	}
	if r := s.Request; r != nil {
		query, _ := url.ParseQuery(strings.ReplaceAll(r.Query, ";", "%3B")) // the channel has accepted it
		values = append(values, r.Params, query, r.Header)
	}
	return values
}

// screen returns s, or a stub if the rule or a secret forbids its content.
func (l *Log) screen(s *Sample, r sampleRule) *Sample {
	if s.Reason != "" {
		return s
	}
	context, err := json.Marshal(s)
	switch {
	case err != nil:
		return s.stub(rehearsalapi.ReasonUnreadable)
	case int64(len(s.Body)) > r.maxBody:
		return s.stub(rehearsalapi.ReasonTooLarge)
	case l.cfg.Secrets.In(context) || l.hidesBody(s.Body, r.redact):
		return s.stub(rehearsalapi.ReasonRedacted)
	case len(r.redact) > 0 && needsRedaction(s.namedValues(), r.redact):
		return s.stub(rehearsalapi.ReasonRedacted)
	}
	return s
}

// hidesBody reports whether an undecoded body contains a secret, or may contain a redacted field. Only JSON
// and XML can be searched for fields.
func (l *Log) hidesBody(body []byte, redact []string) bool {
	switch text := bytes.TrimSpace(textfile.TrimMark(body)); {
	case l.cfg.Secrets.In(body):
		return true
	case len(redact) == 0 || len(text) == 0:
		return false
	case !utf8.Valid(text) || bytes.IndexByte(text, 0) >= 0:
		return true
	case text[0] == '<':
		return containsWord(string(text), redact)
	default:
		_, hidden := redacted(text, redact)
		return hidden
	}
}

// HidesBody reports whether undeployed code must not read a body that the channel with an ID has received.
func (l *Log) HidesBody(channelID string, body []byte) bool {
	if r := l.rules.Load(); r != nil {
		for _, rule := range r.channels {
			if rule.channelID == channelID {
				return rule.content == keepNone || l.hidesBody(body, rule.redact)
			}
		}
	}
	return true
}

// RedactField returns the JSON value of a field as the rule of a channel or job permits to show it.
func (l *Log) RedactField(source, path string, value []byte) []byte {
	if rule := l.ContentRule(source); !rule.Hidden && !containsWord(path, rule.Redact) {
		if shown, _ := redacted(value, rule.Redact); shown != nil {
			return shown
		}
	}
	return []byte(`"` + redactedText + `"`)
}
