package http

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync/atomic"
	"time"

	"signalbox.internal/odb"
)

// noReplay sends every request one time. net/http sends some again by itself when a
// connection breaks that was used before: over HTTP/1.1 those of which its
// Transport says that they are idempotent, over HTTP/2 also others. Whether a
// request is sent again is decided, and counted, by link.do alone.
type noReplay struct{ pool *http.Transport }

var (
	// errUnread says that the far side did not look at a request, so that any may be sent again.
	errUnread = errors.New("the server closed the connection before reading the request")
	errReset  = errors.New("the server reset the request")
)

// RoundTrip implements http.RoundTripper.
func (o noReplay) RoundTrip(r *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithCancelCause(r.Context())
	var written, again atomic.Bool
	var one *http.Request
	one = r.WithContext(httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		WroteHeaders: func() { written.Store(true) },
		GotConn: func(info httptrace.GotConnInfo) {
			switch {
			case !isHTTP2(info.Conn):
				unrepeatable(one)
			case written.Load():
				again.Store(true)
				cancel(errReset) // seen before the request is written on this connection
			}
		},
	}))
	one.GetBody = nil
	if one.Body == nil || one.Body == http.NoBody {
		one.Body, one.Header = nil, unkeyed(one.Header)
	}
	answer, err := o.pool.RoundTrip(one)
	if err == nil {
		return answer, nil
	}
	cancel(err)
	if again.Load() {
		return nil, errReset
	}
	return nil, refusal(err)
}

func isHTTP2(c net.Conn) bool {
	secure, ok := c.(*tls.Conn)
	return ok && secure.ConnectionState().NegotiatedProtocol == "h2"
}

// unrepeatable gives a request without a body one that is empty and cannot be had
// again, which net/http takes as a no. The encoding says that nothing announces it,
// so the bytes sent are the same. Over HTTP/2 it would be a frame more, which not
// every server takes with a GET: so it is done when the connection is known.
func unrepeatable(r *http.Request) {
	if r.Body == nil && (r.Method == http.MethodGet || r.Method == http.MethodHead || r.Method == http.MethodOptions) {
		r.Body, r.TransferEncoding = io.NopCloser(strings.NewReader("")), []string{"identity"}
	}
}

// unkeyed writes the names of idempotency keys in lower case. They mean the same to
// the far side, but net/http no longer takes them as leave to send a request again.
func unkeyed(header http.Header) http.Header {
	for _, name := range []string{"Idempotency-Key", "X-Idempotency-Key"} {
		if values, ok := header[name]; ok {
			header = header.Clone()
			delete(header, name)
			header[strings.ToLower(name)] = values
		}
	}
	return header
}

// refusal turns what HTTP/2 says of a request that it would have sent again into
// what happened.
func refusal(err error) error {
	_, cause, ok := strings.Cut(err.Error(), "cannot retry err [")
	if !ok {
		return err
	}
	cause, _, _ = strings.Cut(cause, "] after Request.Body")
	if strings.Contains(cause, "GOAWAY") || strings.Contains(cause, "REFUSED_STREAM") {
		return errUnread // RFC 9113, 6.8 and 8.7
	}
	return errors.New(cause)
}

// The bounds of how long an HTTP/2 connection may be silent before it is asked for
// a sign of life, and of how long that may take.
const (
	shortSilence = time.Second
	longSilence  = 5 * time.Second
	longPing     = 3 * time.Second
)

// signsOfLife makes HTTP/2 give up a connection that a balancer, a NAT box or a VPN
// has forgotten. Nothing else would: a request that times out ends its stream only.
func signsOfLife(spec *odb.OutgoingSpec) *http.HTTP2Config {
	c := &http.HTTP2Config{SendPingTimeout: max(shortSilence, min(longSilence, spec.Timeout.Std())), PingTimeout: longPing}
	if reach := spec.ConnectTimeout.Std(); reach > 0 {
		c.PingTimeout = min(longPing, reach)
	}
	return c
}
