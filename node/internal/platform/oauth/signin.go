package oauth

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"golang.org/x/oauth2"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/api/failure"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

const (
	flowLifetime = 10 * time.Minute
	flowPurpose  = "oauth consent"
	statePrefix  = "consent-"
)

// flow is a started sign-in. The client holds it in encrypted form, so that any node can finish it.
type flow struct {
	Definition  string    `json:"definition"` // its ID
	Client      string    `json:"client"`
	Scopes      []string  `json:"scopes"`
	Account     string    `json:"account"`
	State       string    `json:"state"`
	Verifier    string    `json:"verifier"`
	RedirectURI string    `json:"redirect_uri"`
	Expires     time.Time `json:"expires"`
}

// SignIn names who signs in for which definition. The definition must have the grant authorization_code.
type SignIn struct {
	Definition odb.Named[*odb.SecuritySpec]
	Account    string // the Signalbox account; only the one that starts a sign-in can finish it
}

// SignInError is a sign-in that the provider, the user or the request has made fail, and not the cluster.
type SignInError struct{ error }

// Unwrap returns the error that has the cause.
func (e SignInError) Unwrap() error { return e.error }

// SecurityOfState returns the definition that the state of a sign-in names, or "". The name is not authenticated.
func SecurityOfState(state string) string {
	rest, isConsent := strings.CutPrefix(state, statePrefix)
	encoded, _, _ := strings.Cut(rest, "-")
	name, err := hex.DecodeString(encoded)
	if !isConsent || err != nil {
		return ""
	}
	return string(name)
}

// Start returns the address at which the user gives consent. It contacts no other system and stores nothing.
func (m *Manager) Start(in SignIn, redirectURI string) (base.OIDCFlow, error) {
	s := &source{m: m, def: in.Definition}
	spec := s.def.S
	redirectURI, err := checkRedirect(redirectURI, spec.Consent.LoopbackHost)
	if err != nil {
		return base.OIDCFlow{}, SignInError{err}
	}
	f := flow{
		Definition: s.def.ID, Client: s.client(), Scopes: spec.Scopes, Account: in.Account, RedirectURI: redirectURI,
		State:    statePrefix + hex.EncodeToString([]byte(s.def.Name)) + "-" + rand.Text(),
		Verifier: oauth2.GenerateVerifier(),
		Expires:  m.cfg.Now().UTC().Truncate(time.Second).Add(flowLifetime),
	}
	options := []oauth2.AuthCodeOption{oauth2.S256ChallengeOption(f.Verifier)}
	for name, value := range spec.Consent.Params {
		options = append(options, oauth2.SetAuthURLParam(name, value))
	}
	request := oauth2.Config{ClientID: spec.ClientID, Endpoint: oauth2.Endpoint{AuthURL: spec.Consent.URL}, RedirectURL: redirectURI, Scopes: spec.Scopes}
	plain, err := json.Marshal(f)
	if err != nil {
		return base.OIDCFlow{}, err
	}
	sealed, err := m.cfg.Cipher.Seal(plain, []byte(flowPurpose))
	if err != nil {
		return base.OIDCFlow{}, fmt.Errorf("encrypt the sign-in: %w", err)
	}
	return base.OIDCFlow{URL: request.AuthCodeURL(f.State, options...), Flow: sealed, State: f.State, Expires: f.Expires}, nil
}

// checkRedirect accepts a loopback address or an https origin, and returns the URI for the provider.
// The provider decides which of them are registered.
func checkRedirect(uri, loopbackHost string) (string, error) {
	origin, isCallback := strings.CutSuffix(uri, base.OIDCCallback)
	u, err := url.Parse(origin)
	if isCallback && err == nil && u.Host != "" && origin == u.Scheme+"://"+u.Host {
		address, _ := netip.ParseAddr(u.Hostname())
		switch {
		case u.Scheme == "https":
			return uri, nil
		case u.Scheme != "http":
		case u.Hostname() == "127.0.0.1":
			return strings.Replace(uri, "127.0.0.1", loopbackHost, 1), nil
		case u.Hostname() == "localhost", address.IsLoopback():
			return uri, nil
		}
	}
	return "", fmt.Errorf("the redirect URI must be http://127.0.0.1:PORT or the https address of the web console, followed by %s; got %.200q", base.OIDCCallback, uri)
}

// Finish exchanges the code in the query string of the provider's redirect, and stores the tokens for all
// nodes. After an error, the previous sign-in stays in place. Repeating a successful call has no effect.
func (m *Manager) Finish(ctx context.Context, in SignIn, sealedFlow, response string) (Status, error) {
	s := &source{m: m, def: in.Definition}
	f, err := s.openFlow(sealedFlow, in.Account)
	if err != nil {
		return Status{}, SignInError{err}
	}
	code, err := s.codeOf(f, response)
	if err != nil {
		return Status{}, SignInError{err}
	}
	var state stored
	err = smallstate.WithLock(ctx, s.lock(), func(lock odb.Lease) (err error) {
		// Providers revoke the tokens of a code that is used twice.
		if state, err = s.read(ctx); err != nil || state.Origin == digest(f.State) {
			return err
		}
		if state, err = s.exchange(context.WithoutCancel(ctx), f, code); err != nil {
			return SignInError{err}
		}
		return s.save(ctx, lock, state)
	})
	if err != nil {
		return Status{}, err
	}
	m.noteConsent(s.def, state.Origin)
	return s.statusOf(state), nil
}

func (s *source) openFlow(sealed, account string) (flow, error) {
	var f flow
	plain, err := s.m.cfg.Cipher.Open(sealed, []byte(flowPurpose))
	if err == nil {
		err = json.Unmarshal(plain, &f)
	}
	switch {
	case err != nil || f.Definition != s.def.ID || f.Account != account:
		return flow{}, s.startAgain("this account has not started the sign-in for this definition")
	case !s.m.cfg.Now().Before(f.Expires):
		return flow{}, s.startAgain("the sign-in took longer than 10 minutes")
	case f.Client != s.client():
		return flow{}, s.startAgain("token_url or client_id has changed during the sign-in")
	}
	return f, nil
}

func (s *source) startAgain(why string) error {
	return s.errorOf(base.CauseConsentExpired, why+"; start it again")
}

// codeOf returns the authorization code of a redirect, or the provider's error.
func (s *source) codeOf(f flow, response string) (string, error) {
	query, err := url.ParseQuery(response)
	if err != nil || query.Get("state") != f.State {
		return "", s.startAgain("the provider's response belongs to another sign-in")
	}
	words := strings.Fields(query.Get("error") + " " + query.Get("error_description"))
	reason := fmt.Sprintf("%.400s", strings.Join(words, " "))
	switch query.Get("error") {
	case "":
	case "access_denied", "consent_required":
		return "", s.errorOf(base.CauseConsentDenied, "consent was denied ("+reason+"); sign in again and accept, or ask the provider's administrator to approve the application")
	default:
		return "", s.providerFailed("the provider rejected the sign-in: " + reason)
	}
	if query.Get("code") == "" {
		return "", s.providerFailed("the provider's response has no code; check consent.url")
	}
	return query.Get("code"), nil
}

func (s *source) providerFailed(text string) error {
	return s.errorOf(base.CauseConsentFailed, text, "reason", text)
}

// exchange redeems an authorization code.
func (s *source) exchange(ctx context.Context, f flow, code string) (stored, error) {
	r, err := s.newRequest("")
	if err != nil {
		return stored{}, err
	}
	delete(r.fields, "refresh_token")
	r.fields["grant_type"] = odb.GrantAuthorizationCode
	r.fields["code"], r.fields["code_verifier"], r.fields["redirect_uri"] = code, f.Verifier, f.RedirectURI
	r.hidden = append(r.hidden, code, f.Verifier)
	start := s.m.cfg.Now()
	token, err := s.send(ctx, r)
	if err != nil {
		return stored{}, s.exchangeFailed(err)
	}
	if missing := strings.Join(missingScopes(f.Scopes, token.scope), " "); missing != "" {
		text := "the provider has not granted " + missing + "; add these permissions to the application, then sign in again and accept all of them"
		return stored{}, s.errorOf(base.CauseConsentScopeMissing, text, "scopes", missing)
	}
	if token.refresh == "" {
		text := "the provider issued no refresh token, so access would end soon; request offline access in scopes or consent.params, and allow it for the application"
		return stored{}, s.errorOf(base.CauseConsentNotRenewable, text)
	}
	return stored{
		grant: token.grantAt(start), Origin: digest(f.State), Settings: digest(string(s.def.Spec)),
		Consent: consent{Client: f.Client, Scopes: f.Scopes, By: f.Account, At: start.UTC().Truncate(time.Second)},
	}, nil
}

func (s *source) exchangeFailed(err error) error {
	failed, ok := errors.AsType[*requestError](err)
	switch {
	case !ok:
		return err
	case failed.network != nil:
		return failure.New(err.Error(), failed.network)
	case failed.rejection.concernsClient():
		return s.errorOf(base.CauseOAuthClientRejected, err.Error())
	}
	return s.providerFailed(err.Error())
}

// missingScopes returns the requested scopes that a token response omits. A response without scopes
// grants all of them (RFC 6749, section 5.1).
func missingScopes(requested []string, response string) (missing []string) {
	granted := strings.FieldsFunc(response, func(r rune) bool { return r == ' ' || r == ',' })
	if len(granted) == 0 {
		return nil
	}
	for i, scope := range granted {
		granted[i] = permissionOf(scope)
	}
	// Providers do not list these, or list them under other names.
	granted = append(granted, "offline_access", "openid", "profile", "email", ".default")
	for _, scope := range requested {
		if !slices.Contains(granted, permissionOf(scope)) {
			missing = append(missing, scope)
		}
	}
	return missing
}

// permissionOf removes the resource from a scope, because Microsoft can omit it or use an alias.
func permissionOf(scope string) string {
	return strings.ToLower(cmp.Or(scope[strings.LastIndexByte(scope, '/')+1:], scope))
}
