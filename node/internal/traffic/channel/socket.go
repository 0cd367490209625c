package channel

import (
	"bufio"
	"context"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/coder/websocket"
	"golang.org/x/net/http/httpguts"

	"signalbox.internal/node/internal/platform/problem"
	"signalbox.internal/node/trace"
)

const (
	codeUpgrade            = "upgrade_required"     // 426: the request is not a valid WebSocket handshake
	codeOrigin             = "origin_not_allowed"   // 403
	codeTooManyConnections = "too_many_connections" // 503

	protocolHeader   = "Sec-Websocket-Protocol"
	connectionHeader = "Signalbox-Connection"

	// bearerProtocol is the pseudo-subprotocol with which a client sends a bearer token: the next entry in
	// Sec-WebSocket-Protocol is the token. Browsers cannot set an Authorization header on a WebSocket.
	bearerProtocol = "bearer"
)

// upgrade performs the WebSocket handshake. The connection then runs on its own goroutine, so the
// request ends and no longer counts against the balancer's limits.
//
//nolint:contextcheck // the connection outlives the request
func (x *exchange) upgrade(ctx context.Context, pathSegments []string) {
	protocol, agreed := x.negotiateSubprotocol()
	credentials := x.r.Clone(context.Background()) // admit removes them
	p := x.admit(ctx)
	if p == nil {
		x.describe(pathSegments)
		p = x.checkHandshake(agreed)
	}
	if p != nil {
		x.fail(p)
		return
	}
	s := &socket{
		m: x.m, e: x.e, pathSegments: slices.Clone(pathSegments), user: x.user, credentials: credentials, template: newMessageTemplate(x.r, protocol),
		closing: make(chan struct{}),
	}
	if p := x.m.sockets.add(s); p != nil {
		x.fail(p)
		return
	}
	w := &hijacker{ResponseWriter: x.w}
	conn, err := websocket.Accept(w, x.r, &websocket.AcceptOptions{
		Subprotocols: strings.Fields(protocol), InsecureSkipVerify: true, // checkHandshake has verified the origin
	})
	if err != nil {
		x.m.sockets.remove(s)
		x.status = http.StatusBadRequest
		x.traceError(&problem.Doc{Status: x.status, Code: codeUpgrade}, err.Error())
		return
	}
	conn.SetReadLimit(-1) // each message is read like a request body
	x.status, s.conn, s.raw = http.StatusSwitchingProtocols, conn, w.conn
	go s.run(context.Background())
}

// negotiateSubprotocol selects a WebSocket subprotocol from the client's offer. agreed is false if the channel
// lists subprotocols and the client offered none of them. A bearer token in the offer is moved to the
// Authorization header.
func (x *exchange) negotiateSubprotocol() (name string, agreed bool) {
	offered := strings.FieldsFunc(strings.Join(x.r.Header[protocolHeader], ","), func(r rune) bool { return r == ',' || r == ' ' || r == '\t' })
	if i := slices.Index(offered, bearerProtocol); i >= 0 && i+1 < len(offered) {
		x.r.Header.Set("Authorization", "Bearer "+offered[i+1])
		offered, name = slices.Delete(offered, i+1, i+2), bearerProtocol
		x.r.Header.Set(protocolHeader, strings.Join(offered, ", "))
	}
	for _, accepted := range x.e.spec.Socket.Subprotocols {
		if slices.Contains(offered, accepted) {
			return accepted, true
		}
	}
	return name, len(x.e.spec.Socket.Subprotocols) == 0
}

// checkHandshake validates the method, headers, origin and query of a WebSocket handshake.
// subprotocolAgreed is the result of negotiateSubprotocol.
func (x *exchange) checkHandshake(subprotocolAgreed bool) *problem.Doc {
	h, rules := x.r.Header, &x.e.spec.Socket
	switch {
	case x.r.Method != http.MethodGet || !httpguts.HeaderValuesContainsToken(h["Upgrade"], "websocket") || h.Get("Sec-Websocket-Version") != "13":
		x.w.Header().Set("Upgrade", "websocket")
		x.w.Header().Set("Sec-WebSocket-Version", "13")
		return &problem.Doc{Status: http.StatusUpgradeRequired, Code: codeUpgrade, Detail: "this path accepts only WebSocket connections over HTTP/1.1"}
	case !subprotocolAgreed:
		x.w.Header().Set("Upgrade", "websocket")
		return &problem.Doc{Status: http.StatusUpgradeRequired, Code: codeUpgrade, Detail: "offer one of these subprotocols: " + strings.Join(rules.Subprotocols, ", ")}
	case !allowsOrigin(rules.Origins, x.r):
		p := &problem.Doc{Status: http.StatusForbidden, Code: codeOrigin, Detail: "pages from this origin may not connect"}
		x.traceError(p, "the origin "+h.Get("Origin")+" is not in the channel's socket.origins")
		return p
	}
	_, p := x.readQuery()
	return p
}

// allowsOrigin reports whether r's Origin header is absent, matches the request's host, or is in
// allowed. The check prevents other sites from connecting with the credentials that a browser adds.
func allowsOrigin(allowed []string, r *http.Request) bool {
	origin := r.Header.Get("Origin")
	if u, err := url.Parse(origin); origin == "" || err == nil && u.Host != "" && strings.EqualFold(u.Host, r.Host) {
		return true
	}
	return slices.ContainsFunc(allowed, func(one string) bool { return one == "*" || strings.EqualFold(one, origin) })
}

// newMessageTemplate returns the HTTP request that is cloned to process each WebSocket message. It
// is a copy of the handshake request without the headers that describe a body, a trace or the
// upgrade.
func newMessageTemplate(handshake *http.Request, protocol string) *http.Request {
	r := handshake.Clone(context.Background())
	for _, name := range []string{
		"Accept", "Accept-Encoding", "Content-Type", "Content-Encoding", "Content-Length", "Range", "If-Range", "If-None-Match", "If-Modified-Since",
		"Traceparent", "Tracestate", "Connection", "Upgrade", "Sec-Websocket-Key", protocolHeader,
	} {
		delete(r.Header, name)
	}
	if protocol != "" {
		r.Header.Set(protocolHeader, protocol)
	}
	r.Header.Set(connectionHeader, trace.NewCID())
	r.ContentLength = -1
	return r
}

// hijacker wraps a ResponseWriter to capture the hijacked network connection, which the WebSocket
// library does not expose.
type hijacker struct {
	http.ResponseWriter
	conn net.Conn
}

// Hijack implements [http.Hijacker].
func (h *hijacker) Hijack() (conn net.Conn, rw *bufio.ReadWriter, err error) {
	if h.conn, rw, err = http.NewResponseController(h.ResponseWriter).Hijack(); err == nil {
		err = h.conn.SetDeadline(time.Time{})
	}
	return h.conn, rw, err
}
