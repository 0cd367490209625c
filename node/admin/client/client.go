package client

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/release"
	"signalbox.internal/node/wire/responseapi"
)

// Prefix equals [api.Prefix].
const Prefix = api.Prefix

// MaxAnswer is the largest answer that the client reads, in bytes.
const MaxAnswer = 256 << 20

// Config says where the API is and how to sign in.
type Config struct {
	URLs      []string         // control addresses, "https://host:8183", or without HTTP those of [ParseRelay]; tried in turn; at least one
	Token     string           // bearer token; empty signs in as nobody
	CAs       *x509.CertPool   // certificate authorities of the cluster; nil means the system's
	HTTP      *http.Client     // nil makes one with CAs; one that is given must not follow redirects with the token
	Now       func() time.Time // judges the certificate when HTTP is nil; nil means time.Now
	UserAgent string           // "signalbox-cli/1.2"; the change log's source is taken from it
	// AnyHost accepts a certificate from CAs whatever host it names, so that a node can be reached
	// through a forwarded port. Set it only if CAs certify nothing but the cluster's nodes. It has
	// no effect without CAs, or with HTTP.
	AnyHost bool
}

// Client calls the admin API. Any number of goroutines may use it.
type Client struct {
	urls  []*url.URL
	names []string // of urls, for display
	token string
	agent string
	http  *http.Client
	last  atomic.Int64 // index of the address that answered last
}

// New checks cfg and returns a client; it does not connect. http addresses are
// taken only on the loopback interface, so that no token travels in clear.
func New(cfg Config) (*Client, error) {
	c := &Client{token: strings.TrimSpace(cfg.Token), agent: cmp.Or(cfg.UserAgent, "signalbox-client"), http: cfg.HTTP}
	var faults []error
	if len(cfg.URLs) == 0 {
		faults = append(faults, errors.New("the URL is required"))
	}
	var own *http.Transport
	if c.http == nil {
		own = newTransport(tlsConfig(cfg))
		c.http = &http.Client{Transport: own, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	}
	for _, raw := range cfg.URLs {
		faults = append(faults, c.addAddress(strings.TrimSpace(raw), own))
	}
	if strings.ContainsAny(c.token+c.agent, "\r\n\x00") {
		faults = append(faults, errors.New("the token or user agent contains a line break"))
	}
	if err := errors.Join(faults...); err != nil {
		return nil, fmt.Errorf("admin client config: %w", err)
	}
	return c, nil
}

// addAddress adds a control address. own is nil if the caller supplied the transport.
func (c *Client) addAddress(raw string, own *http.Transport) error {
	if own != nil && strings.HasPrefix(raw, "ssh://") {
		relay, err := ParseRelay(raw)
		if err == nil {
			c.urls, c.names = append(c.urls, relay.Attach(own)), append(c.names, raw)
		}
		return err
	}
	u, err := parseURL(raw)
	if err == nil {
		c.urls, c.names = append(c.urls, u), append(c.names, u.String())
	}
	return err
}

// URLs returns the addresses that the client tries.
func (c *Client) URLs() []string { return slices.Clone(c.names) }

// Close ends idle connections.
func (c *Client) Close() { c.http.CloseIdleConnections() }

func parseURL(raw string) (*url.URL, error) {
	u, err := url.Parse(strings.TrimRight(strings.TrimSpace(raw), "/"))
	isAddress := func() bool {
		return (u.Scheme == "https" || u.Scheme == "http") && u.Host != "" && u.Path+u.RawQuery+u.Fragment == ""
	}
	switch {
	case err != nil:
		return nil, fmt.Errorf("%q is not a valid URL", raw)
	case u.User != nil:
		return nil, errors.New("the URL must not contain credentials; use a token instead")
	case !isAddress():
		return nil, fmt.Errorf("%q is not a control address; expected one such as https://node-1.example:8183", raw)
	case u.Scheme == "http" && !loopback(u.Hostname()):
		return nil, fmt.Errorf("%q is not encrypted; use https", raw)
	}
	return u, nil
}

func loopback(host string) bool {
	if host == "localhost" {
		return true
	}
	a, err := netip.ParseAddr(host)
	return err == nil && a.IsLoopback()
}

// tlsConfig returns the configuration that verifies a node's certificate.
func tlsConfig(cfg Config) *tls.Config {
	conf := &tls.Config{RootCAs: cfg.CAs, Time: cfg.Now, MinVersion: tls.VersionTLS12}
	if !cfg.AnyHost || cfg.CAs == nil {
		return conf
	}
	conf.InsecureSkipVerify = true // VerifyConnection checks everything but the name
	conf.VerifyConnection = func(s tls.ConnectionState) error {
		opts := x509.VerifyOptions{Roots: cfg.CAs, Intermediates: x509.NewCertPool()}
		if cfg.Now != nil {
			opts.CurrentTime = cfg.Now()
		}
		for _, cert := range s.PeerCertificates[1:] {
			opts.Intermediates.AddCert(cert)
		}
		if _, err := s.PeerCertificates[0].Verify(opts); err != nil {
			return &tls.CertificateVerificationError{UnverifiedCertificates: s.PeerCertificates, Err: err}
		}
		return nil
	}
	return conf
}

func newTransport(conf *tls.Config) *http.Transport {
	return &http.Transport{
		Proxy:                 http.ProxyFromEnvironment,
		DialContext:           (&net.Dialer{Timeout: 5 * time.Second, KeepAlive: 15 * time.Second}).DialContext,
		TLSClientConfig:       conf,
		TLSHandshakeTimeout:   10 * time.Second,
		IdleConnTimeout:       60 * time.Second,
		ExpectContinueTimeout: time.Second,
		MaxIdleConnsPerHost:   4,
		ForceAttemptHTTP2:     true,
		// A connection that something on the way has forgotten is given up; a busy node has time to answer.
		HTTP2: &http.HTTP2Config{SendPingTimeout: 15 * time.Second, PingTimeout: 15 * time.Second},
	}
}

// order puts the address that answered last before the others.
func (c *Client) order() []int {
	first := int(c.last.Load())
	order := []int{first}
	for i := range c.urls {
		if i != first {
			order = append(order, i)
		}
	}
	return order
}

// send tries the addresses in turn. It goes to the next one only when the one
// before certainly did nothing: no request was written to it, or the request
// changes nothing.
func (c *Client) send(ctx context.Context, req request) (*http.Response, error) {
	var failed *Unreachable
	for _, i := range c.order() {
		var sent atomic.Bool
		trace := &httptrace.ClientTrace{WroteHeaders: func() { sent.Store(true) }}
		hr, err := c.build(httptrace.WithClientTrace(ctx, trace), c.urls[i], req)
		if err != nil {
			return nil, err
		}
		resp, err := c.http.Do(hr)
		if err == nil {
			c.last.Store(int64(i))
			return resp, nil
		}
		if ctx.Err() != nil {
			return nil, fmt.Errorf("%s %s: %w", req.method, req.path, context.Cause(ctx))
		}
		failed = &Unreachable{URL: c.names[i], Err: reason(err), node: c.urls[i]}
		if req.method != http.MethodGet && sent.Load() {
			failed.Sent = true
			break
		}
	}
	return nil, failed
}

func (c *Client) build(ctx context.Context, base *url.URL, req request) (*http.Request, error) {
	target := base.String() + req.path
	if len(req.query) > 0 {
		target += "?" + req.query.Encode()
	}
	hr, err := http.NewRequestWithContext(ctx, req.method, target, req.reader())
	if err != nil {
		return nil, fmt.Errorf("build request %s %s: %w", req.method, req.path, err)
	}
	maps.Copy(hr.Header, req.header)
	hr.Header.Set("User-Agent", c.agent)
	hr.Header.Set(release.Header, strconv.Itoa(int(release.Current)))
	hr.Header.Set("Accept", "application/json, application/problem+json, */*;q=0.5")
	if req.file != nil {
		hr.Header.Set("Content-Type", "application/octet-stream")
	} else if req.body != nil {
		hr.Header.Set("Content-Type", "application/json")
	}
	if req.key != "" {
		hr.Header.Set(responseapi.KeyHeader, req.key)
	}
	if c.token != "" {
		hr.Header.Set("Authorization", "Bearer "+c.token)
	}
	return hr, nil
}

// reason strips the method and URL that net/http puts before a cause.
func reason(err error) error {
	if ue, ok := errors.AsType[*url.Error](err); ok {
		return ue.Err
	}
	return err
}
