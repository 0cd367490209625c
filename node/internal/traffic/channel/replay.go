package channel

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"time"

	"signalbox.internal/node/internal/platform/problem"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Replayer decodes samples as one version of an HTTP channel would. It neither authenticates nor limits them, and
// records nothing. It is safe for concurrent use.
type Replayer struct {
	live *Manager
	e    *endpoint
	root node
}

// NewReplayer returns the Replayer for a definition of snap, which need not be active.
func (m *Manager) NewReplayer(snap *odb.Snapshot, d odb.Named[*odb.ChannelSpec]) (*Replayer, error) {
	spec := *d.S
	spec.SOAP.UsernameToken = odb.TokenNone // samples have none
	d.S = &spec
	e, err := newEndpoint(snap, d, nil)
	if err != nil {
		return nil, err
	}
	r := &Replayer{live: m, e: e}
	return r, r.root.insert(e)
}

// Replay builds the call for a sample and passes it to run. invalid is set if the channel rejects the request.
func (r *Replayer) Replay(ctx context.Context, s *messagelog.Sample, services Services, run func(ctx context.Context, c *service.Call, invalid error)) error {
	request, err := requestOf(ctx, s)
	if err != nil {
		return err
	}
	m := &Manager{services: services, log: slog.New(slog.DiscardHandler), now: time.Now, spool: r.live.spool, bodies: r.live.bodies}
	x := &exchange{m: m, e: r.e, w: noResponse{}, r: request, start: time.Now(), securityType: s.Request.SecurityType}
	x.call.Blobs = service.NewBlobs(m.spool)
	defer x.call.Blobs.Close()
	x.call.CID, x.call.Service, x.call.Channel, x.call.User = s.CID, r.e.spec.Service, odb.TransportHTTP, s.User
	x.call.Identity, x.call.Deadline = s.Request.Identity, x.start.Add(r.e.timeout)
	if r.e.spec.Async {
		x.call.Message = &service.Message{ID: cmp.Or(s.MessageID, s.CID), Source: r.e.name, Attempt: 1, Time: s.Time}
	}
	p := r.decode(ctx, x)
	x.info.Remote = s.Request.Remote
	switch {
	case p == nil:
		run(ctx, &x.call, nil)
	case p.Status >= http.StatusInternalServerError: // the node lacks memory or disk space
		return errorOf(p)
	default:
		run(ctx, &x.call, errorOf(p))
	}
	return nil
}

// decode routes the request of x, and sets the input of its call.
func (r *Replayer) decode(ctx context.Context, x *exchange) (rejection *problem.Doc) {
	defer x.releaseMemory()
	defer func() { // unlike a request, a replay has no server that recovers
		if p := recover(); p != nil {
			rejection = &problem.Doc{Status: http.StatusInternalServerError, Code: service.CodeInternal, Detail: "the parser failed"}
		}
	}()
	parts, ok := segments(nil, x.r.URL)
	if !ok || r.root.find(parts, x.r.Method) == nil {
		return &problem.Doc{Status: http.StatusNotFound, Code: codeNotFound, Detail: fmt.Sprintf("the request does not match %s %s", r.e.method, r.e.spec.Path)}
	}
	x.describe(parts)
	if r.e.soap == nil {
		return x.input() //nolint:contextcheck // the request has it
	}
	x.soap = &soapExchange{}
	return x.inputSOAP(ctx)
}

// RespondsInXML reports whether an HTTP channel encodes its response to a request as XML.
func RespondsInXML(spec *odb.ChannelSpec, request http.Header) bool {
	chosen := choose(request["Accept"], spec.Answer)
	return spec.Body == odb.BodySOAP || chosen == formatXML || chosen == formatTextXML
}

// requestOf rebuilds the request of a sample. Its body is already decompressed.
func requestOf(ctx context.Context, s *messagelog.Sample) (*http.Request, error) {
	path, err := url.PathUnescape(s.Request.Path)
	if err != nil {
		return nil, err
	}
	header := s.Request.Header.Clone()
	if header == nil {
		header = http.Header{}
	}
	header.Del("Content-Encoding")
	if s.Type != "" {
		header.Set("Content-Type", s.Type)
	}
	r := &http.Request{
		Method: s.Request.Method, Host: s.Request.Host, URL: &url.URL{Path: path, RawPath: s.Request.Path, RawQuery: s.Request.Query},
		Header: header, Body: io.NopCloser(bytes.NewReader(s.Body)), ContentLength: int64(len(s.Body)),
	}
	return r.WithContext(ctx), nil
}

// errorOf converts the rejection of a request to the error of its call.
func errorOf(p *problem.Doc) error {
	message := p.Detail
	if len(p.Errors) > 0 {
		message += ": " + strings.TrimSpace(p.Errors[0].Pointer+" "+p.Errors[0].Message)
	}
	return &service.Error{Status: p.Status, Code: p.Code, Message: message, Details: p.Details}
}

// noResponse is the [http.ResponseWriter] of a replay. It discards everything.
type noResponse struct{}

// Header implements [http.ResponseWriter].
func (noResponse) Header() http.Header { return http.Header{} }

// Write implements [http.ResponseWriter].
func (noResponse) Write(p []byte) (int, error) { return len(p), nil }

// WriteHeader implements [http.ResponseWriter].
func (noResponse) WriteHeader(int) {}
