package identity

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"

	"signalbox.internal/node/internal/platform/httpproxy"
	"signalbox.internal/node/internal/platform/httptransport"
	"signalbox.internal/node/internal/platform/tlsclient"
	"signalbox.internal/odb"
)

const (
	requestTimeout = 10 * time.Second
	maxResponse    = 1 << 20 // bytes
)

// oidcClient serves one operation with a provider. Sign-ins are rare, so each one reads the discovery document and
// the keys again, and no cache can be stale.
type oidcClient struct {
	Provider
	secret    string
	now       func() time.Time
	transport *checkedTransport
	http      *http.Client
	provider  *oidc.Provider
	metadata  struct {
		Scopes      []string `json:"scopes_supported"`
		AuthMethods []string `json:"token_endpoint_auth_methods_supported"`
	}
	close func()
}

// connect reads the provider's discovery document. The caller closes the client.
func (ps *Providers) connect(ctx context.Context, p Provider) (c *oidcClient, err error) {
	c = &oidcClient{Provider: p, now: ps.cfg.Now}
	if !p.ClientSecret.IsZero() {
		if c.secret, err = ps.cfg.Secrets.Open(Kind, p.Name, "/client_secret", p.ClientSecret); err != nil {
			return nil, err
		}
	}
	transport, err := ps.newTransport(p)
	if err != nil {
		return nil, err
	}
	release, err := ps.acquire(ctx)
	if err != nil {
		return nil, err
	}
	c.close = func() { transport.CloseIdleConnections(); release() }
	c.transport = &checkedTransport{next: transport}
	c.http = &http.Client{
		Transport: c.transport, Timeout: requestTimeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	if c.provider, err = oidc.NewProvider(oidc.ClientContext(ctx, c.http), p.Issuer); err == nil {
		err = c.provider.Claims(&c.metadata)
	}
	if err == nil {
		return c, nil
	}
	c.close()
	if other, ok := errors.AsType[*oidc.IssuerMismatchError](err); ok {
		return nil, reject("the provider's discovery document names the issuer %.200q instead of %q; an administrator must correct issuer", other.Discovered, p.Issuer)
	}
	return nil, fmt.Errorf("read its discovery document: %w", c.transport.cause())
}

func (ps *Providers) newTransport(p Provider) (*http.Transport, error) {
	opener := func(pointer string) func(odb.Secret) (string, error) {
		return func(secret odb.Secret) (string, error) { return ps.cfg.Secrets.Open(Kind, p.Name, pointer, secret) }
	}
	allow, err := httptransport.ParseAllow(p.Allow)
	if err != nil {
		return nil, err
	}
	config, err := tlsclient.Config(p.TLS, ps.cfg.Now, opener("/tls/key"))
	if err != nil {
		return nil, err
	}
	t := httptransport.New(httptransport.Config{
		Allow: allow, TLS: config, Timeout: requestTimeout, MaxHeaderBytes: 256 << 10, MaxIdle: 1, IdleTimeout: requestTimeout,
	})
	return t, httpproxy.Use(t, p.Proxy, allow, opener("/proxy/password"))
}

// checkedTransport requires TLS and limits the size of responses. It also records the last failure, because go-oidc
// returns errors that hide their cause and quote response bodies.
type checkedTransport struct {
	next    http.RoundTripper
	failure atomic.Pointer[error] // nil after a successful response
}

// RoundTrip implements [http.RoundTripper].
func (t *checkedTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := t.read(r)
	switch {
	case err != nil:
		t.failure.Store(&err)
	case response.StatusCode != http.StatusOK:
		t.failure.Store(new(fmt.Errorf("the response has status %d", response.StatusCode)))
	default:
		t.failure.Store(nil)
	}
	return response, err
}

func (t *checkedTransport) read(r *http.Request) (*http.Response, error) {
	if _, err := secureURL(r.URL.String()); err != nil {
		return nil, fmt.Errorf("the endpoint %w", err)
	}
	response, err := t.next.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(io.LimitReader(response.Body, maxResponse+1))
	switch {
	case err != nil:
		return nil, err
	case len(body) > maxResponse:
		return nil, errors.New("the response exceeds 1 MiB")
	}
	response.Body = io.NopCloser(bytes.NewReader(body))
	return response, nil
}

// cause explains why the last request did not lead to a result.
func (t *checkedTransport) cause() error {
	if failure := t.failure.Load(); failure != nil {
		return *failure
	}
	return errors.New("the response is not the expected JSON document")
}

// secureURL parses an address that uses https, or http on a loopback address.
func secureURL(text string) (*url.URL, error) {
	u, err := url.Parse(text)
	if err == nil {
		ip, _ := netip.ParseAddr(u.Hostname()) // the zero address for a name
		if u.Scheme == "https" && u.Host != "" || u.Scheme == "http" && ip.IsLoopback() {
			return u, nil
		}
	}
	return nil, fmt.Errorf("%.100q does not use https", text)
}

type tokens struct {
	ID      string `json:"id_token"`
	Access  string `json:"access_token"`
	Refresh string `json:"refresh_token"`
}

func (c *oidcClient) requestTokens(ctx context.Context, form url.Values) (out tokens, err error) {
	err = c.post(ctx, c.provider.Endpoint().TokenURL, form, &out)
	return out, err
}

// post sends a form with the client's credentials. Package oauth2 cannot poll a device flow just once, and omits the
// secret when it starts one.
func (c *oidcClient) post(ctx context.Context, endpoint string, form url.Values, into any) error {
	methods := c.metadata.AuthMethods
	inHeader := c.secret != "" && (slices.Contains(methods, "client_secret_basic") || !slices.Contains(methods, "client_secret_post"))
	if !inHeader {
		form.Set("client_id", c.ClientID)
		if c.secret != "" {
			form.Set("client_secret", c.secret)
		}
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, endpoint, strings.NewReader(form.Encode()))
	if err != nil {
		return errors.New("its discovery document names an invalid endpoint")
	}
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	request.Header.Set("Accept", "application/json")
	if inHeader {
		request.SetBasicAuth(url.QueryEscape(c.ClientID), url.QueryEscape(c.secret))
	}
	response, err := c.http.Do(request)
	if err != nil {
		return c.transport.cause()
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return errorOf(response)
	}
	if json.NewDecoder(response.Body).Decode(into) != nil {
		return c.transport.cause()
	}
	return nil
}

// errorOf classifies an OAuth 2 error response. It omits the description, which can echo credentials.
func errorOf(response *http.Response) error {
	var body struct {
		Code string `json:"error"`
	}
	_ = json.NewDecoder(response.Body).Decode(&body) // without a code, the status is reported
	switch body.Code {
	case "authorization_pending":
		return ErrPending
	case "slow_down":
		return ErrSlowDown
	case "invalid_grant", "access_denied", "expired_token", "interaction_required":
		return reject("the provider rejected the code or the refresh token (%s)", body.Code)
	case "invalid_client", "unauthorized_client":
		return fmt.Errorf("it rejected the client (%s); check client_id, client_secret and the client's grant types", body.Code)
	}
	return fmt.Errorf("it responded with status %d %.60q", response.StatusCode, body.Code)
}
