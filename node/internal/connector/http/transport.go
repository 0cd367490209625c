package http

import (
	"crypto/tls"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/httptransport"
	"signalbox.internal/odb"
)

const (
	maxAnswerHeaders = 256 << 10
	mostConnections  = 256 // to one host
)

// transport sends the requests of a link.
type transport interface {
	http.RoundTripper
	CloseIdleConnections()
}

func newTransport(spec *odb.OutgoingSpec, host connector.Host) (transport, error) {
	tlsConfig, err := host.TLS(spec.TLS)
	if err != nil {
		return nil, err
	}
	http1, err := newPool(spec, host, tlsConfig, nil)
	if err != nil {
		return nil, err
	}
	if credentials := host.NTLM(); credentials != nil {
		return newNTLM(host, http1, credentials), nil
	}
	preferred, err := newPool(spec, host, tlsConfig, signsOfLife(spec))
	return &pools{preferred: preferred, http1: http1}, err
}

func newPool(spec *odb.OutgoingSpec, host connector.Host, tlsConfig *tls.Config, http2 *http.HTTP2Config) (*http.Transport, error) {
	pool := httptransport.New(httptransport.Config{
		Dial: host.Dial, TLS: tlsConfig.Clone(), Timeout: spec.ConnectTimeout.Std(), HTTP2: http2, MaxHeaderBytes: maxAnswerHeaders,
		// As many wait for the next call as were used: to open one costs more than a call.
		MaxConns: mostConnections, MaxIdle: mostConnections, IdleTimeout: 90 * time.Second,
	})
	return pool, host.UseProxy(pool)
}

// pools uses HTTP/2 where it is available, until the server demands HTTP/1.1. Servers do that when
// they must renegotiate TLS to request a client certificate.
type pools struct {
	preferred, http1 *http.Transport
	downgraded       atomic.Bool
}

// RoundTrip implements http.RoundTripper.
func (p *pools) RoundTrip(r *http.Request) (*http.Response, error) {
	if !p.downgraded.Load() {
		response, err := noReplay{p.preferred}.RoundTrip(r)
		if err == nil || !strings.Contains(err.Error(), "HTTP_1_1_REQUIRED") { // net/http exports no type for it
			return response, err
		}
		p.downgraded.Store(true)
		if r, err = rewound(r); err != nil {
			return nil, err
		}
	}
	return noReplay{p.http1}.RoundTrip(r)
}

// CloseIdleConnections implements transport.
func (p *pools) CloseIdleConnections() {
	p.preferred.CloseIdleConnections()
	p.http1.CloseIdleConnections()
}

// rewound returns a copy of a request whose body is unread.
func rewound(r *http.Request) (again *http.Request, err error) {
	again = r.Clone(r.Context())
	if r.GetBody != nil {
		again.Body, err = r.GetBody()
	}
	return again, err
}
