package channel

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"sync/atomic"
	"time"

	"github.com/rs/cors"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/soap"
	"signalbox.internal/node/internal/traffic/mcp"
	"signalbox.internal/node/library"
	"signalbox.internal/odb"
)

const methodAny = "ANY"

// endpoint is a channel in force. But for its counters and its cache it never changes.
type endpoint struct {
	id, name string
	raw      json.RawMessage // the spec as stored, to see changes
	spec     *odb.ChannelSpec
	pattern  odb.Pattern
	method   string
	params   []param // of the pattern
	headers  http.Header
	allow    []netip.Prefix
	cors     *cors.Cors // nil without CORS
	limiter  *limiter   // nil without a rate limit
	bodies   *payload.Rules
	soap     *soap.Server // nil unless body is soap
	mcp      *mcp.Server  // nil unless body is mcp
	xmlOut   library.XMLFormat
	maxBody  int64
	timeout  time.Duration
	accepts  []string // media types that a body may have, for Accept

	definition odb.Named[*odb.ChannelSpec]
	paramNames []string // of params
	merges     bool     // see [payload.MergesParams]

	toldLarge atomic.Int64 // when the log last told of a body that is too large, in Unix seconds
	lastCall  atomic.Int64 // of the last request or WebSocket message, in Unix seconds
}

// param is a path parameter: its name and the place of its segment.
type param struct {
	name string
	at   int
	rest bool
}

// newEndpoint makes an endpoint from a definition of snap. prev, when not nil, is the same
// channel as it was: an unchanged rate limit goes on counting.
func newEndpoint(snap *odb.Snapshot, d odb.Named[*odb.ChannelSpec], prev *endpoint) (*endpoint, error) {
	pattern, err := odb.ParsePattern(d.S.Path)
	if err != nil {
		return nil, err
	}
	e := &endpoint{
		id: d.ID, name: d.Name, raw: d.Spec, definition: d, spec: d.S, pattern: pattern, method: d.S.Method,
		maxBody: int64(d.S.MaxBody), timeout: d.S.Timeout.Std(), cors: newCORS(d.S), merges: payload.MergesParams(snap, d.S),
	}
	if prev != nil {
		e.lastCall.Store(prev.lastCall.Load())
	}
	for i, s := range pattern.Segments {
		if s.Param != "" {
			e.params = append(e.params, param{name: s.Param, at: i, rest: s.Rest})
			e.paramNames = append(e.paramNames, s.Param)
		}
	}
	for name, value := range d.S.Headers {
		if isReservedHeader(http.CanonicalHeaderKey(name)) {
			return nil, fmt.Errorf("the header %s cannot be set: it is managed by the connection or by Signalbox", name)
		}
		if e.headers == nil {
			e.headers = http.Header{}
		}
		e.headers.Set(name, value)
	}
	for _, text := range d.S.AllowIPs {
		p, err := odb.ParsePrefix(text)
		if err != nil {
			return nil, err
		}
		e.allow = append(e.allow, p)
	}
	if e.bodies, err = payload.RulesOf(d.S); err != nil {
		return nil, err
	}
	if d.S.Body == odb.BodySOAP {
		if e.soap, err = soap.NewServer(d.S); err != nil {
			return nil, fmt.Errorf("read soap.wsdl: %w", err)
		}
	}
	e.accepts = payload.Accepted(d.S.Body)
	if d.S.Multipart {
		e.accepts = append(slices.Clip(e.accepts), multipartType)
	}
	if d.S.RateLimit.Requests > 0 {
		if prev != nil && prev.limiter != nil && prev.spec.RateLimit == d.S.RateLimit {
			e.limiter = prev.limiter
		} else {
			e.limiter = newLimiter(d.S.RateLimit)
		}
	}
	return e, e.formatXML(d.S)
}

// spools reports whether large bodies go to the spool instead of memory.
func (e *endpoint) spools() bool {
	return e.spec.Body == payload.Blob || e.spec.Multipart || e.spec.SOAP.MTOM
}

// formatXML prepares how answers are written as XML, and tries it.
func (e *endpoint) formatXML(s *odb.ChannelSpec) error {
	e.xmlOut = library.XMLFormat{Root: s.XML.Root, Namespaces: payload.Namespaces(s.XML), Declaration: true}
	if s.XML.Root == "" {
		return nil
	}
	if _, err := library.FormatXML("", e.xmlOut); err != nil {
		return fmt.Errorf("invalid XML root: %w", err)
	}
	return nil
}

// newCORS makes the CORS rules of a channel; nil when they are off.
func newCORS(s *odb.ChannelSpec) *cors.Cors {
	if len(s.CORS.Origins) == 0 {
		return nil
	}
	methods := []string{s.Method}
	switch s.Method {
	case methodAny:
		methods = []string{http.MethodGet, http.MethodHead, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete}
	case http.MethodGet:
		methods = append(methods, http.MethodHead)
	}
	headers, exposed := s.CORS.Headers, s.CORS.Expose
	if s.Body == odb.BodyMCP {
		headers = slices.Concat(headers, mcpHeaders)
		exposed = slices.Concat(exposed, []string{"WWW-Authenticate"}) // it names the scopes
	}
	return cors.New(cors.Options{
		AllowedOrigins:   s.CORS.Origins,
		AllowedMethods:   methods,
		AllowedHeaders:   slices.Concat(headers, []string{"Accept", "Content-Type", "X-Requested-With", "X-Correlation-ID", "Traceparent", "Tracestate"}),
		ExposedHeaders:   slices.Concat(exposed, []string{"X-Correlation-ID"}),
		AllowCredentials: s.CORS.Credentials,
		MaxAge:           int(s.CORS.MaxAge.Std() / time.Second),
	})
}

// noteCall writes at most once per second, so that requests do not contend for the cache line.
func (e *endpoint) noteCall(now time.Time) {
	if at := now.Unix(); e.lastCall.Load() != at {
		e.lastCall.Store(at)
	}
}
