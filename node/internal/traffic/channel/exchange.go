package channel

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/platform/problem"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/platform/webhook"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

const cidHeader = "X-Correlation-Id"

// exchange is one request to one channel and what becomes of it. What a call needs
// is part of it, so that it costs one allocation.
type exchange struct {
	m        *Manager
	e        *endpoint
	w        http.ResponseWriter
	r        *http.Request
	start    time.Time
	admitted time.Time // when security had let it in
	status   int       // of the answer; 0 while there is none
	format   format
	gzipped  bool  // the request body is compressed
	in       int64 // bytes of the body that were read, of the answer that were written
	out      int64
	held     atomic.Int64    // bytes of memory that it has taken for its body
	noted    *trace.Exchange // nil: nobody wants to know
	trace    trace.Exchange  // that is this one
	call     service.Call
	info     service.HTTPInfo
	user     service.User
	soap     *soapExchange // nil unless this is a SOAP request

	securityType string // of the definition that authenticated the user

	raw      *rawBody // nil unless the body was read to verify a signature
	delivery webhook.Delivery
	arrival  arrival
	capture  *capture // nil unless the request can become a sample
}

// ServeHTTP finds the channel of a request and lets it answer.
func (m *Manager) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var stack [16]string
	parts, ok := segments(stack[:0], r.URL)
	if !ok {
		m.rejectUnrouted(w, r, &problem.Doc{Status: http.StatusBadRequest, Code: codePath, Detail: "the path is not valid"})
		return
	}
	routes := m.routes.Load()
	var e *endpoint
	if r.Method != http.MethodOptions {
		e = routes.route(r, parts)
	} else if e = m.optionsHandler(r, routes, parts); e == nil {
		m.options(w, r, routes, parts)
		return
	}
	if e == nil {
		if !m.serveResourceMetadata(w, r, routes) {
			m.unmatched(w, r, routes, parts)
		}
		return
	}
	now := m.now()
	x := &exchange{m: m, e: e, w: w, r: r, start: now, admitted: now, arrival: arrivalOf(r)}
	x.call.Blobs = service.NewBlobs(m.spool)
	x.noted = m.beginTrace(&x.trace, e.name, w, r, now)
	e.noteCall(now)
	if m.observer != nil {
		m.observer.ChannelStart(e.name)
	}
	defer x.end(r.Context())
	x.serve(r.Context(), parts)
}

// end contains a panic of ours and tells the observer. When the answer has begun
// the panic goes on to net/http, which breaks the connection: half an answer must
// not look like a whole one.
func (x *exchange) end(ctx context.Context) {
	defer x.releaseMemory()
	defer x.call.Blobs.Close()
	if x.status == 0 {
		if p := recover(); p != nil {
			x.m.log.ErrorContext(ctx, "channel failed", "channel", x.e.name, "cid", x.call.CID, "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
			failure := &problem.Doc{Status: http.StatusInternalServerError, Code: service.CodeInternal, Detail: hidden}
			x.traceError(failure, fmt.Sprint("panic: ", p))
			x.fail(failure)
		}
	}
	ended := x.m.now()
	x.endTrace(ended)
	x.retainSample()
	took := ended.Sub(x.start)
	if x.m.observer != nil {
		x.m.observer.ChannelEnd(x.e.name, x.status, took, x.in, x.out)
	}
	if x.m.log.Enabled(ctx, slog.LevelDebug) {
		x.m.log.LogAttrs(ctx, slog.LevelDebug, "request handled", slog.String("channel", x.e.name), slog.String("cid", x.call.CID),
			slog.String("method", x.r.Method), slog.Int("status", x.status), slog.Duration("took", took), slog.String("remote", x.info.Remote))
	}
}

// serve takes the request through every step; the first that refuses it answers it.
func (x *exchange) serve(ctx context.Context, parts []string) {
	maps.Copy(x.w.Header(), x.e.headers)
	if x.e.cors != nil {
		x.e.cors.HandlerFunc(x.w, x.r)
	}
	if cid := x.r.Header[cidHeader]; len(cid) > 0 {
		x.call.CID = cid[0]
	}
	if x.e.spec.Upgrade == odb.UpgradeWebSocket {
		x.upgrade(ctx, parts)
		return
	}
	if x.e.mcp != nil {
		x.serveMCP(ctx, parts)
		return
	}
	if x.e.soap != nil {
		x.serveSOAP(ctx, parts)
		return
	}
	p := x.admit(ctx)
	if p == nil {
		x.negotiate()
		x.describe(parts)
		p = x.readInput() //nolint:contextcheck // the request brings it
	}
	if p != nil {
		x.fail(p)
		return
	}
	x.call.Exchange = x.noted
	x.call.Deadline = x.start.Add(x.e.timeout)
	if x.e.spec.Async {
		x.enqueue(ctx)
		return
	}
	if out, ok := x.invoke(ctx); ok {
		x.answer(ctx, out)
	}
}

// admit checks where the request comes from, who sends it, and how many came.
func (x *exchange) admit(ctx context.Context) *problem.Doc {
	if len(x.e.allow) > 0 && !contains(x.e.allow, clientOf(x.r.RemoteAddr)) {
		return &problem.Doc{Status: http.StatusForbidden, Code: codeAddress, Detail: "requests from this address are not allowed"}
	}
	if len(x.e.spec.Security) > 0 && !x.usesUsernameToken() && !x.isPublicWSDLRequest() {
		span := x.noted.BeginAt(trace.Root, x.start, trace.Security)
		id, p := x.authenticate(ctx)
		if p != nil {
			x.noted.End(span, traceErrorOf(p))
			return p
		}
		if x.noted != nil {
			x.admitted = x.m.now()
			x.noted.EndAt(span, x.admitted, trace.Fault{})
		}
		x.user = service.User{Security: id.Security, Name: id.Name, Claims: id.Claims}
		x.call.User, x.securityType = &x.user, id.Type
	}
	if !x.usesUsernameToken() || x.e.spec.RateLimit.By != "user" {
		if p := x.checkRate(); p != nil {
			return p
		}
	}
	for _, name := range x.m.security.CredentialHeaders() {
		if name != "Authorization" || !x.e.spec.PassAuth {
			delete(x.r.Header, name)
		}
	}
	return x.checkPaused()
}

// checkRate counts one message against the channel's rate limit.
func (x *exchange) checkRate() *problem.Doc {
	l := x.e.limiter
	if l == nil {
		return nil
	}
	if wait, ok := l.take(l.key(x.user.Name, x.user.Security, clientOf(x.r.RemoteAddr)), x.m.now()); !ok {
		return &problem.Doc{Status: http.StatusTooManyRequests, Code: codeRate, Detail: "rate limit exceeded", RetryAfter: wait}
	}
	return nil
}

// unauthenticated turns a refusal of security into an answer.
func (x *exchange) unauthenticated(ctx context.Context, err error) *problem.Doc {
	refusal, ok := err.(*security.Refusal) //nolint:errorlint // Authenticate returns it bare
	if !ok {
		x.m.log.ErrorContext(ctx, "internal error during authentication", "channel", x.e.name, "cid", x.call.CID, "error", err)
		return &problem.Doc{Status: http.StatusInternalServerError, Code: service.CodeInternal, Detail: hidden}
	}
	x.m.log.DebugContext(ctx, "credentials rejected", "channel", x.e.name, "cid", x.call.CID, "reason", refusal.Reason(), "owner", refusal.Owner, "remote", x.r.RemoteAddr)
	if len(refusal.Challenges) > 0 {
		x.w.Header()["Www-Authenticate"] = refusal.Challenges
	}
	p := &problem.Doc{Status: refusal.Status, Code: refusal.Code, Detail: refusal.Detail, RetryAfter: refusal.RetryAfter}
	x.traceError(p, refusal.Detail+" ("+strings.TrimSpace(refusal.Reason()+" "+refusal.Owner)+")")
	return p
}

// describe fills what the service may know of the request. The header is the
// request's own: the balancer and admit have taken out what is not for services.
func (x *exchange) describe(parts []string) {
	x.call.Service, x.call.Channel, x.call.HTTP = x.e.spec.Service, "http", &x.info
	x.info = service.HTTPInfo{
		Method: x.r.Method, Path: x.r.URL.Path, Pattern: x.e.spec.Path, Header: x.r.Header,
	}
	if x.noted != nil {
		x.info.Remote = x.noted.Client
	} else {
		x.info.Remote = hostOf(x.r.RemoteAddr)
	}
	if len(x.e.params) == 0 {
		return
	}
	x.info.Params = make(map[string]string, len(x.e.params))
	for _, p := range x.e.params {
		if p.rest {
			x.info.Params[p.name] = strings.Join(parts[p.at:], "/")
		} else {
			x.info.Params[p.name] = parts[p.at]
		}
	}
}

func hostOf(remote string) string {
	host, _, err := net.SplitHostPort(remote)
	if err != nil {
		return remote
	}
	return host
}

// fail answers with a problem and counts it.
func (x *exchange) fail(p *problem.Doc) {
	if x.status != 0 {
		return
	}
	x.status = p.Status
	x.traceError(p, p.Detail)
	if x.soap != nil {
		x.failSOAP(p)
		return
	}
	x.m.refuse(x.w, x.r, p)
}
