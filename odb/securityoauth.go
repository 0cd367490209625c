package odb

import (
	"net/url"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/keypair"
	"signalbox.internal/odb/message"
)

var (
	oauthURLCredentials  = message.Template{Code: "oauth_url_credentials", Text: "must not contain credentials; set client_id and client_secret"}
	oauthParam           = message.Template{Code: "oauth_param", Text: "cannot be set here; use the fields grant, client_id, client_secret, refresh_token, user and scopes"}
	oauthSecretUnused    = message.Template{Code: "oauth_secret_unused", Text: "is not used with client_auth=assertion"}
	oauthAssertionTwice  = message.Template{Code: "oauth_assertion_twice", Text: "cannot be assertion with grant=jwt_bearer, which already sends the assertion"}
	oauthColon           = message.Template{Code: "oauth_colon", Text: "must not contain a colon with client_auth=header_raw"}
	oauthConsentParam    = message.Template{Code: "oauth_consent_param", Text: "cannot be set here, because the node sets it for each sign-in"}
	oauthKeyMissing      = message.Template{Code: "oauth_key_missing", Text: "is required with grant=jwt_bearer or client_auth=assertion"}
	oauthAssertionUnused = message.Template{Code: "oauth_assertion_unused", Text: "requires grant=jwt_bearer or client_auth=assertion"}
	oauthKeyFormat       = message.Template{Code: "oauth_key_format", Text: "must be one unencrypted private key in PEM format"}
	oauthClaimGenerated  = message.Template{Code: "oauth_claim_generated", Text: "is generated for each request; an empty value omits it"}
)

// The values of [SecuritySpec.Grant].
const (
	GrantClientCredentials = "client_credentials"
	GrantAuthorizationCode = "authorization_code"
	GrantRefreshToken      = "refresh_token"
	GrantPassword          = "password"
	GrantJWTBearer         = "jwt_bearer"
)

// The values of [SecuritySpec.ClientAuth].
const (
	ClientAuthHeader    = "header"
	ClientAuthRawHeader = "header_raw"
	ClientAuthBody      = "body"
	ClientAuthAssertion = "assertion"
)

// OAuthUser is the resource owner of the password grant.
type OAuthUser struct {
	Name     string `json:"name" title:"User" help:"The user's name at the provider." class:"site"`
	Password Secret `json:"password" title:"Password" help:"The user's password." class:"site"`
}

// OAuthConsent describes the authorization request of the authorization code grant. The resulting
// tokens are not part of the definition.
type OAuthConsent struct {
	URL          string            `json:"url" title:"Authorization URL" help:"URL of the provider's authorization endpoint, which the browser opens." example:"https://login.partner.example/oauth/authorize" class:"site"`
	Params       map[string]string `json:"params" title:"Authorization parameters" help:"Additional parameters of the authorization request, such as prompt or access_type." advanced:"true" class:"site"`
	LoopbackHost string            `json:"loopback_host" title:"Loopback host" help:"Host in the redirect URI of the desktop app and the CLI." enum:"127.0.0.1,localhost" default:"127.0.0.1" advanced:"true" class:"site"`
}

// OAuthAssertion describes the JWT that is signed for each token request (RFC 7523).
type OAuthAssertion struct {
	Key         Secret            `json:"key" title:"Private key" help:"PEM private key that signs the assertion: RSA, ECDSA or Ed25519." class:"site" with:"certificate"`
	KeyID       string            `json:"key_id" title:"Key ID" help:"Value of the kid header, if the provider requires one." class:"site"`
	Certificate string            `json:"certificate" title:"Certificate" help:"PEM certificate of the key. Its thumbprints are sent in the x5t and x5t#S256 headers." multiline:"true" class:"site"`
	Algorithm   string            `json:"algorithm" title:"Algorithm" help:"Signature algorithm. With auto, an RSA key uses RS256, and any other key the algorithm of its curve." enum:"auto,RS256,RS384,RS512,PS256,PS384,PS512" default:"auto" class:"site"`
	Claims      map[string]string `json:"claims" title:"Claims" help:"Additional claims, or other values for iss and sub (the client ID by default) and aud (the token URL by default). An empty value omits a claim." class:"site"`
}

// OpenTokenHeaders returns the headers of a token request, and the texts of the secrets among them.
// open decrypts the secret at a JSON pointer.
func (s *SecuritySpec) OpenTokenHeaders(open func(pointer string, secret Secret) (string, error)) (headers map[string]string, secrets []string, err error) {
	return openCredentials("/token_headers", s.TokenHeaders, open)
}

func (s *SecuritySpec) validateOAuth(f *Faults) {
	switch u, err := url.Parse(s.TokenURL); {
	case err != nil || !isHTTPURL(u):
		f.Report("/token_url", invalid.URL.New("example", "https://login.partner.example/oauth/token"))
	case u.User != nil:
		f.Report("/token_url", oauthURLCredentials.New())
	}
	s.validateGrant(f)
	s.validateConsent(f)
	s.validateAssertion(f)
	for _, name := range sortedKeys(s.TokenHeaders) {
		if !validHeader(name, s.TokenHeaders[name]) {
			f.Report("/token_headers/"+escapePointer(name), invalid.Header.New())
		}
	}
	for _, name := range sortedKeys(s.Params) {
		if slices.Contains([]string{"grant_type", "client_id", "client_secret", "refresh_token", "scope", "password"}, name) {
			f.Report("/params/"+escapePointer(name), oauthParam.New())
		}
	}
	for i, a := range s.TokenAllow {
		if _, err := ParsePrefix(a); err != nil {
			f.Report("/token_allow/"+strconv.Itoa(i), message.Of(err))
		}
	}
	if s.TokenTimeout == 0 {
		f.Report("/token_timeout", invalid.Positive.New())
	}
}

func (s *SecuritySpec) validateGrant(f *Faults) {
	onlyWith := func(grant, pointer string, set bool) {
		if s.Grant == grant && !set {
			f.Report(pointer, invalid.RequiredWith.New("other", "grant="+grant))
		} else if s.Grant != grant && set {
			f.Report(pointer, invalid.Requires.New("other", "grant="+grant))
		}
	}
	onlyWith(GrantAuthorizationCode, "/consent/url", s.Consent.URL != "")
	onlyWith(GrantRefreshToken, "/refresh_token", !s.RefreshToken.IsZero())
	onlyWith(GrantPassword, "/user/name", s.User.Name != "")
	onlyWith(GrantPassword, "/user/password", !s.User.Password.IsZero())
	switch signs := s.ClientAuth == ClientAuthAssertion; {
	case signs && !s.ClientSecret.IsZero():
		f.Report("/client_secret", oauthSecretUnused.New())
	case signs && s.Grant == GrantJWTBearer:
		f.Report("/client_auth", oauthAssertionTwice.New())
	case !signs && s.Grant == GrantClientCredentials && s.ClientSecret.IsZero():
		f.Report("/client_secret", invalid.RequiredWith.New("other", "grant=client_credentials"))
	case s.ClientAuth == ClientAuthRawHeader && strings.Contains(s.ClientID, ":"):
		f.Report("/client_id", oauthColon.New())
	}
}

func (s *SecuritySpec) validateConsent(f *Faults) {
	c := &s.Consent
	if u, err := url.Parse(c.URL); c.URL != "" && (err != nil || !isHTTPURL(u) || u.User != nil) {
		f.Report("/consent/url", invalid.URL.New("example", "https://login.partner.example/oauth/authorize"))
	}
	if len(c.Params) > 0 && s.Grant != GrantAuthorizationCode {
		f.Report("/consent/params", invalid.Requires.New("other", "grant="+GrantAuthorizationCode))
	}
	reserved := []string{"client_id", "code_challenge", "code_challenge_method", "redirect_uri", "response_mode", "response_type", "scope", "state"}
	for _, name := range sortedKeys(c.Params) {
		if slices.Contains(reserved, name) {
			f.Report("/consent/params/"+escapePointer(name), oauthConsentParam.New())
		}
	}
}

func (s *SecuritySpec) validateAssertion(f *Faults) {
	a := &s.Assertion
	switch used := s.Grant == GrantJWTBearer || s.ClientAuth == ClientAuthAssertion; {
	case used && a.Key.IsZero():
		f.Report("/assertion/key", oauthKeyMissing.New())
	case !used && (!a.Key.IsZero() || a.KeyID+a.Certificate != "" || len(a.Claims) > 0):
		f.Report("/assertion", oauthAssertionUnused.New())
	}
	if key := a.Key.Clear(); key != "" {
		if found, err := keypair.Read([]byte(key)); err != nil || len(found.Keys) != 1 {
			f.Report("/assertion/key", oauthKeyFormat.New())
		}
	}
	if a.Certificate != "" && !keypair.HasCertificate(a.Certificate) {
		f.Report("/assertion/certificate", invalid.NoCertificate.New())
	}
	for _, name := range []string{"exp", "iat", "jti", "nbf"} {
		if a.Claims[name] != "" {
			f.Report("/assertion/claims/"+name, oauthClaimGenerated.New())
		}
	}
}
