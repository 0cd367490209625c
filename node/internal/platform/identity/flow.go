package identity

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/oauth2"

	"signalbox.internal/node/api/base"
)

// FlowLifetime is how long a user has to sign in at the provider.
const FlowLifetime = 10 * time.Minute

// The errors of a device flow that is still waiting for the user.
var (
	ErrPending  = errors.New("the user has not confirmed the code yet")
	ErrSlowDown = errors.New("the provider asks for a longer interval between attempts")
)

// Flow is a started OpenID Connect sign-in. The client holds it, encrypted.
type Flow struct {
	Provider    string    `json:"provider"`
	State       string    `json:"state"` // random, so it also identifies the flow
	Expires     time.Time `json:"expires"`
	Nonce       string    `json:"nonce,omitempty"`
	Verifier    string    `json:"verifier,omitempty"`
	RedirectURI string    `json:"redirect_uri,omitempty"`
	DeviceCode  string    `json:"device_code,omitempty"`
	Public      bool      `json:"public,omitempty"` // requests omit the client secret
}

// The purposes for which flows are encrypted. They differ so that no node finishes a test as a real sign-in.
const (
	signInFlow = "flow"
	testFlow   = "test flow"
)

// Start starts the code flow with PKCE, or the device flow, with a provider of type oidc.
func (ps *Providers) Start(ctx context.Context, p Provider, in base.StartOIDC) (base.OIDCFlow, error) {
	return ps.start(ctx, p, in, signInFlow, rand.Text())
}

// StartTest starts a flow that only [Providers.OpenTestFlow] opens.
func (ps *Providers) StartTest(ctx context.Context, p Provider, in base.StartOIDC) (base.OIDCFlow, error) {
	return ps.start(ctx, p, in, testFlow, rand.Text()+"."+hex.EncodeToString([]byte(p.Name)))
}

// TestedProvider returns the provider that the state of a test flow names, or "". The name is not authenticated.
func TestedProvider(state string) string {
	_, encoded, _ := strings.Cut(state, ".")
	name, err := hex.DecodeString(encoded)
	if err != nil {
		return ""
	}
	return string(name)
}

func (ps *Providers) start(ctx context.Context, p Provider, in base.StartOIDC, purpose, state string) (out base.OIDCFlow, err error) {
	if !in.Device {
		if err := checkRedirect(p, in.RedirectURI); err != nil {
			return out, err
		}
	}
	c, err := ps.connect(ctx, p)
	if err != nil {
		return out, err
	}
	defer c.close()
	flow := Flow{Provider: p.Name, State: state, Expires: ps.cfg.Now().UTC().Truncate(time.Second).Add(FlowLifetime)}
	flow.Public = p.PublicNative && (in.Device || strings.HasPrefix(in.RedirectURI, "http://"))
	c.public = flow.Public
	request := c.authorizationRequest(in.Renewable)
	if in.Device {
		out, err = c.startDevice(ctx, &flow, request)
	} else {
		flow.RedirectURI = in.RedirectURI
		if rest, ok := strings.CutPrefix(in.RedirectURI, "http://127.0.0.1:"); ok && p.LoopbackHost == "localhost" {
			flow.RedirectURI = "http://localhost:" + rest
		}
		out, err = c.startCode(&flow, request)
	}
	if err != nil {
		return out, err
	}
	out.Expires = flow.Expires
	out.Flow, err = ps.seal(flow, purpose)
	return out, err
}

// checkRedirect accepts a loopback address with any port, and the provider's console addresses.
func checkRedirect(p Provider, uri string) error {
	origin, isCallback := strings.CutSuffix(uri, base.OIDCCallback)
	host, isPlain := strings.CutPrefix(origin, "http://")
	if port, ok := strings.CutPrefix(host, "localhost:"); ok && p.LoopbackHost == "localhost" {
		host = "127.0.0.1:" + port
	}
	address, err := netip.ParseAddrPort(host)
	isLoopback := isPlain && err == nil && address.Addr().IsLoopback() && address.Addr().Zone() == ""
	isConsole := slices.ContainsFunc(p.ConsoleURLs, func(console string) bool {
		return strings.EqualFold(strings.TrimSuffix(strings.TrimSuffix(console, "/"), ":443"), origin)
	})
	if isCallback && (isLoopback || isConsole) {
		return nil
	}
	return reject("the redirect URI %.200q is not allowed; for the web console, an administrator must add its address to console_urls of the identity provider %s", uri, p.Name)
}

// authorizationRequest returns the parameters that the code flow and the device flow share.
func (c *oidcClient) authorizationRequest(renewable bool) url.Values {
	request := url.Values{"client_id": {c.ClientID}, "scope": {c.scope(renewable)}}
	if acr := c.RequiredClaims["acr"]; acr != "" {
		request.Set("acr_values", acr)
	}
	if c.MaxAge > 0 {
		request.Set("max_age", strconv.Itoa(int(c.MaxAge.Std().Seconds())))
	}
	for name, value := range c.Params {
		request.Set(name, value)
	}
	return request
}

// scope returns the scopes to request. Some providers reject a scope that they do not list.
func (c *oidcClient) scope(renewable bool) string {
	scopes := slices.Concat([]string{"openid"}, c.Scopes)
	var optional []string
	if len(c.Scopes) == 0 {
		optional = []string{"profile", "email", "groups"}
	}
	if renewable && c.OfflineAccess {
		optional = append(optional, "offline_access")
	}
	for _, scope := range optional {
		unlisted := len(c.metadata.Scopes) == 0 && scope != "groups" // the others are standard
		if unlisted || slices.Contains(c.metadata.Scopes, scope) {
			scopes = append(scopes, scope)
		}
	}
	slices.Sort(scopes)
	return strings.Join(slices.Compact(scopes), " ")
}

func (c *oidcClient) startCode(flow *Flow, request url.Values) (base.OIDCFlow, error) {
	address, err := secureURL(c.provider.Endpoint().AuthURL)
	if err != nil {
		return base.OIDCFlow{}, fmt.Errorf("its authorization endpoint %w", err)
	}
	flow.Nonce, flow.Verifier = rand.Text(), oauth2.GenerateVerifier()
	query := address.Query()
	for name := range request {
		query.Set(name, request.Get(name))
	}
	for name, value := range map[string]string{
		"response_type": "code", "redirect_uri": flow.RedirectURI, "state": flow.State, "nonce": flow.Nonce,
		"code_challenge": oauth2.S256ChallengeFromVerifier(flow.Verifier), "code_challenge_method": "S256",
	} {
		query.Set(name, value)
	}
	address.RawQuery = query.Encode()
	return base.OIDCFlow{URL: address.String(), State: flow.State}, nil
}

func (c *oidcClient) startDevice(ctx context.Context, flow *Flow, request url.Values) (base.OIDCFlow, error) {
	endpoint := c.provider.Endpoint().DeviceAuthURL
	if endpoint == "" {
		return base.OIDCFlow{}, errors.New("it does not offer the device flow; sign in with a browser instead")
	}
	response, err := c.authorizeDevice(ctx, endpoint, flow, request)
	if err != nil {
		return base.OIDCFlow{}, err
	}
	address, err := secureURL(response.VerificationURI)
	if err != nil || response.DeviceCode == "" {
		return base.OIDCFlow{}, errors.New("its device authorization has no device code or no https address")
	}
	flow.DeviceCode = response.DeviceCode
	return base.OIDCFlow{URL: address.String(), UserCode: response.UserCode, IntervalSeconds: int(cmp.Or(response.Interval, 5))}, nil
}

// authorizeDevice tries the variants of the request until one is not invalid, because discovery does not say which one
// a provider needs. Keycloak can require PKCE, which RFC 8628 does not define, and Okta rejects a client that is named
// in both the header and the body.
func (c *oidcClient) authorizeDevice(ctx context.Context, endpoint string, flow *Flow, request url.Values) (response oauth2.DeviceAuthResponse, err error) {
	var first error
	for _, variant := range []struct{ pkce, omitClient bool }{{false, false}, {true, false}, {false, true}, {true, true}} {
		if variant.omitClient && !c.usesBasicAuth() {
			break
		}
		form := maps.Clone(request)
		if variant.omitClient {
			form.Del("client_id")
		}
		flow.Verifier = ""
		if variant.pkce {
			flow.Verifier = oauth2.GenerateVerifier()
			form.Set("code_challenge", oauth2.S256ChallengeFromVerifier(flow.Verifier))
			form.Set("code_challenge_method", "S256")
		}
		err = c.post(ctx, endpoint, form, &response)
		if invalid, ok := errors.AsType[*ConfigError](err); !ok || invalid.Code != "invalid_request" {
			return response, err
		}
		first = cmp.Or(first, err)
	}
	return response, first
}

// OpenFlow decrypts the flow that a client returns. The caller must ensure that it is finished only once.
func (ps *Providers) OpenFlow(sealed string) (Flow, error) { return ps.openFlow(sealed, signInFlow) }

// OpenTestFlow decrypts a flow of [Providers.StartTest].
func (ps *Providers) OpenTestFlow(sealed string) (Flow, error) { return ps.openFlow(sealed, testFlow) }

func (ps *Providers) openFlow(sealed, purpose string) (Flow, error) {
	var flow Flow
	if ps.open(sealed, purpose, &flow) != nil {
		return Flow{}, reject("the sign-in was not started on this cluster; start it again")
	}
	if !ps.cfg.Now().Before(flow.Expires) {
		return Flow{}, reject("the sign-in took longer than 10 minutes; start it again")
	}
	return flow, nil
}

// Finish exchanges the code in the query string of the provider's redirect, or polls a device flow once.
func (ps *Providers) Finish(ctx context.Context, p Provider, flow Flow, response string) (User, error) {
	request := url.Values{"grant_type": {"urn:ietf:params:oauth:grant-type:device_code"}, "device_code": {flow.DeviceCode}}
	if flow.DeviceCode == "" {
		code, err := codeOf(p, flow, response)
		if err != nil {
			return User{}, err
		}
		request = url.Values{"grant_type": {"authorization_code"}, "code": {code}, "redirect_uri": {flow.RedirectURI}}
	}
	if flow.Verifier != "" {
		request.Set("code_verifier", flow.Verifier)
	}
	c, err := ps.connect(ctx, p)
	if err != nil {
		return User{}, err
	}
	defer c.close()
	c.public = flow.Public
	tokens, err := c.requestTokens(ctx, request)
	if err != nil {
		return User{}, err
	}
	claims, err := c.verify(ctx, tokens.ID)
	if err != nil {
		return User{}, err
	}
	if flow.DeviceCode == "" && claims.text("nonce") != flow.Nonce {
		return User{}, reject("the ID token has the wrong nonce")
	}
	user, err := c.user(ctx, claims, tokens.Access, true)
	if err := cmp.Or(c.checkAuthentication(claims, flow.Expires.Add(-FlowLifetime)), err); err != nil {
		return User{Claims: user.Claims}, err
	}
	return ps.withGrant(p, user, grant{Secret: tokens.Refresh, Public: flow.Public, Required: p.RequiredClaims})
}

// codeOf checks the provider's redirect and returns its code.
func codeOf(p Provider, flow Flow, response string) (string, error) {
	query, err := url.ParseQuery(response)
	switch {
	case err != nil || subtle.ConstantTimeCompare([]byte(query.Get("state")), []byte(flow.State)) != 1:
		return "", reject("the provider's response has the wrong state; start the sign-in again")
	case query.Has("iss") && query.Get("iss") != p.Issuer: // RFC 9207
		return "", reject("the response comes from the wrong issuer %.100q", query.Get("iss"))
	case query.Has("error"):
		return "", reject("the provider denied the sign-in: %.60q %.500q", query.Get("error"), query.Get("error_description"))
	case query.Get("code") == "":
		return "", reject("the provider's response has no code")
	}
	return query.Get("code"), nil
}
