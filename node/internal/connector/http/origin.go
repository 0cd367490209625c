package http

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
	"signalbox.internal/odb/keypair"
)

// anonymousHeaders are the only headers of a request that another origin receives.
var anonymousHeaders = []string{"Accept", "Accept-Encoding", "If-Range", "Range"}

// leftOrigin reports whether any redirect that led to r has changed the origin. That includes a request back at the
// connection's origin, because another server has chosen its URL.
func leftOrigin(r *http.Request) bool {
	for ; r.Response != nil; r = r.Response.Request {
		if from := r.Response.Request.URL; r.URL.Scheme != from.Scheme || !sameHost(r.URL, from.Host) {
			return true
		}
	}
	return false
}

// originGuard confines the connection's credentials, headers, cookies and TLS identity to its origin.
type originGuard struct{ own, anonymous transport }

func newOriginGuard(spec *odb.OutgoingSpec, host connector.Host, own transport) (transport, error) {
	config, err := anonymousTLS(spec.TLS, host)
	if err != nil {
		return nil, err
	}
	pool, err := newPool(spec, host, config, nil)
	return originGuard{own, pool}, err
}

// anonymousTLS trusts the system's CAs in addition to the connection's, and applies no setting that weakens TLS.
func anonymousTLS(rules odb.TLSRules, host connector.Host) (*tls.Config, error) {
	config, err := host.TLS(odb.TLSRules{})
	if err != nil {
		return nil, err
	}
	if rules.MinVersion == "1.3" {
		config.MinVersion = tls.VersionTLS13
	}
	if rules.CA != "" {
		if config.RootCAs, err = x509.SystemCertPool(); err != nil {
			return nil, fmt.Errorf("read the system's CA certificates: %w", err)
		}
		config.RootCAs.AppendCertsFromPEM([]byte(keypair.Repair(rules.CA))) // the connection's own transport has checked them
	}
	return config, nil
}

// RoundTrip implements http.RoundTripper.
func (g originGuard) RoundTrip(r *http.Request) (*http.Response, error) {
	if !leftOrigin(r) {
		return g.own.RoundTrip(r)
	}
	anonymous := r.Clone(r.Context())
	anonymous.Host, anonymous.Header = "", http.Header{"User-Agent": {userAgent}}
	for _, name := range anonymousHeaders {
		if values, ok := r.Header[name]; ok {
			anonymous.Header[name] = values
		}
	}
	response, err := g.anonymous.RoundTrip(anonymous)
	if err != nil {
		return nil, fmt.Errorf("follow the redirect to %s: %w", r.URL.Host, err)
	}
	response.Header.Del("Set-Cookie")
	return response, nil
}

// CloseIdleConnections implements transport.
func (g originGuard) CloseIdleConnections() {
	g.own.CloseIdleConnections()
	g.anonymous.CloseIdleConnections()
}
