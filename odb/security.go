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
	ntlmUser           = message.Template{Code: "ntlm_user", Text: `must be user, DOMAIN\user or user@domain`}
	authorityHasKey    = message.Template{Code: "authority_has_key", Text: "must not contain a private key; provide only the certificates"}
	jwtNoAlgorithm     = message.Template{Code: "jwt_no_algorithm", Text: "at least one algorithm is required"}
	jwtMixedAlgorithms = message.Template{
		Code: "jwt_mixed_algorithms",
		Text: "HS algorithms and public-key algorithms cannot be mixed: a public key could then be used as a shared secret",
	}
	jwtSecretMissing = message.Template{Code: "jwt_secret_missing", Text: "secret is required for the HS algorithms"}
	jwtKeysUnused    = message.Template{Code: "jwt_keys_unused", Text: "public keys do not apply to the HS algorithms"}
	jwtSecretUnused  = message.Template{Code: "jwt_secret_unused", Text: "a shared secret does not apply to public-key algorithms"}
	jwtKeySource     = message.Template{Code: "jwt_key_source", Text: "exactly one of public_keys, jwks_file and jwks_url is required"}
	jwtSecretShort   = message.Template{Code: "jwt_secret_short", Text: "must be at least 32 bytes long"}
)

// AnyAudience in [SecuritySpec.Audience] accepts a token whatever its aud claim.
const AnyAudience = "*"

// SecuritySpec is a credential: a channel demands it or an outgoing presents it.
type SecuritySpec struct {
	Type     string `json:"type" title:"Type" help:"Authentication method. jwt and certificate apply only to incoming requests, and oauth2 and ntlm only to outgoing connections. pgp holds keys for files and blobs. hmac verifies and signs webhooks." enum:"basic,apikey,jwt,certificate,oauth2,ntlm,pgp,hmac" default:"basic" class:"portable"`
	Enabled  bool   `json:"enabled" title:"Enabled" help:"A disabled credential grants no access." default:"true" class:"site"`
	Username string `json:"username" title:"User" help:"User name for HTTP Basic or NTLM, where it can be DOMAIN\\user or user@domain. For an API key, the user name that services see." when:"type=basic,apikey,ntlm" class:"site"`
	Password Secret `json:"password" title:"Password" help:"Password for HTTP Basic or NTLM." when:"type=basic,ntlm" required:"true" class:"site"`
	Realm    string `json:"realm" title:"Realm" help:"Realm shown to the client." when:"type=basic" default:"Signalbox" advanced:"true" class:"portable"`

	Header string `json:"header" title:"Header" help:"Header that carries the key." when:"type=apikey" default:"X-API-Key" class:"portable"`
	Prefix string `json:"prefix" title:"Prefix" help:"Text that precedes the key in the header, such as Bearer." when:"type=apikey" advanced:"true" class:"portable"`
	Key    Secret `json:"key" title:"Key" help:"The API key." when:"type=apikey" required:"true" class:"site"`

	Algorithms []string          `json:"algorithms" title:"Algorithms" help:"Accepted signature algorithms. All must be from one family: HS, or RS/PS/ES/EdDSA." when:"type=jwt" default:"RS256" enum:"HS256,HS384,HS512,RS256,RS384,RS512,PS256,PS384,PS512,ES256,ES384,ES512,EdDSA" class:"portable"`
	Secret     Secret            `json:"secret" title:"Shared secret" help:"Shared secret for the HS algorithms, at least 32 bytes long." when:"type=jwt" class:"site"`
	PublicKeys string            `json:"public_keys" title:"Public keys" help:"PEM public keys or certificates, or a JWKS document." when:"type=jwt" multiline:"true" class:"site"`
	JWKSFile   string            `json:"jwks_file" title:"JWKS file" help:"Path of a JWKS file on every node. It is reloaded when it changes." when:"type=jwt" advanced:"true" class:"site"`
	JWKSURL    string            `json:"jwks_url" title:"JWKS URL" help:"URL of a JWKS document. It is refreshed at the jwks_every interval and when a token has an unknown key ID (at most once every 10 seconds)." when:"type=jwt" class:"site"`
	JWKSEvery  Duration          `json:"jwks_every" title:"JWKS refresh" help:"How often the JWKS document is refreshed." when:"type=jwt" default:"15m" advanced:"true" class:"portable"`
	JWKSAllow  []string          `json:"jwks_allow" title:"JWKS allowed networks" help:"The JWKS URL and its proxy may have a private, loopback or metadata address only if it is in one of these networks." when:"type=jwt" class:"site"`
	Issuer     string            `json:"issuer" title:"Issuer" help:"Required value of the iss claim. If empty, any issuer is accepted." when:"type=jwt" class:"site"`
	Audience   []string          `json:"audience" title:"Audience" help:"The aud claim must contain one of these values; * accepts any audience. If empty, only tokens without aud are accepted." when:"type=jwt" class:"site"`
	Claims     map[string]string `json:"claims" title:"Required claims" help:"Claims and their required values. An array claim must contain the value, and a scope claim is treated as a space-separated list. A valid token without them receives 403." when:"type=jwt" advanced:"true" class:"site"`
	UserClaim  string            `json:"user_claim" title:"User claim" help:"Claim that services see as the user name." when:"type=jwt" default:"sub" advanced:"true" class:"portable"`
	Leeway     Duration          `json:"leeway" title:"Leeway" help:"Allowed clock skew." when:"type=jwt" default:"30s" advanced:"true" class:"portable"`

	Authority   string   `json:"authority" title:"Certificate authority" help:"PEM certificates of the CAs that issue client certificates. An individual client's certificate can also be listed." when:"type=certificate" required:"true" multiline:"true" class:"site"`
	Subjects    []string `json:"subjects" title:"Subjects" help:"The client certificate must contain one of these as its common name, DNS name, email address or URI. If empty, any certificate issued by the CA is accepted." when:"type=certificate" example:"erp.acme.example" class:"site"`
	Revoked     string   `json:"revoked" title:"Revocation lists" help:"Certificate revocation lists (CRLs) from the CAs, in PEM format." when:"type=certificate" multiline:"true" advanced:"true" class:"site"`
	RevokedFile string   `json:"revoked_file" title:"Revocation list file" help:"Path of a PEM or DER file of CRLs on every node. It is reloaded when it changes." when:"type=certificate" advanced:"true" class:"site"`

	TokenURL     string            `json:"token_url" title:"Token URL" help:"URL of the provider's token endpoint." when:"type=oauth2" required:"true" example:"https://login.partner.example/oauth/token" class:"site"`
	Grant        string            `json:"grant" title:"Grant" help:"client_credentials: the application acts on its own behalf; authorization_code: it acts for a user who signs in at the provider in a browser; refresh_token: it acts for the user who authorized it; password: it logs in with a user's name and password; jwt_bearer: it presents a signed assertion." when:"type=oauth2" enum:"client_credentials,authorization_code,refresh_token,password,jwt_bearer" default:"client_credentials" rank:"1" class:"portable"`
	ClientID     string            `json:"client_id" title:"Client ID" help:"ID of the application at the provider." when:"type=oauth2" required:"true" class:"site"`
	ClientSecret Secret            `json:"client_secret" title:"Client secret" help:"Secret of the application. A public client, and one that signs assertions, has none." when:"type=oauth2" class:"site"`
	ClientAuth   string            `json:"client_auth" title:"Client authentication" help:"How the client authenticates. header: with HTTP Basic, after form-encoding the ID and secret; header_raw: with HTTP Basic, without that encoding; body: with the ID and secret in the body; assertion: with a signed assertion instead of a secret." when:"type=oauth2" enum:"header,body,header_raw,assertion" default:"header" advanced:"true" class:"portable"`
	RefreshToken Secret            `json:"refresh_token" title:"Refresh token" help:"The initial refresh token. If the provider rotates it, the cluster stores and uses its successors until you set a different one." when:"type=oauth2" show:"grant=refresh_token" class:"site"`
	Consent      OAuthConsent      `json:"consent" title:"Sign-in" help:"How a user signs in at the provider to give consent." when:"type=oauth2" show:"grant=authorization_code"`
	User         OAuthUser         `json:"user" title:"Resource owner" help:"The user of the password grant." when:"type=oauth2" show:"grant=password"`
	Assertion    OAuthAssertion    `json:"assertion" title:"Assertion" help:"The signed JWT (RFC 7523) for the grant jwt_bearer or the client authentication assertion." when:"type=oauth2" advanced:"true"`
	Scopes       []string          `json:"scopes" title:"Scopes" help:"Scopes to request." when:"type=oauth2" example:"orders.write" class:"site"`
	Params       map[string]string `json:"params" title:"Parameters" help:"Additional form fields of the token request, such as audience or resource. They are not encrypted." when:"type=oauth2" advanced:"true" class:"site"`
	TokenFormat  string            `json:"token_format" title:"Request format" help:"Body of the token request. form: form fields, as the standard requires; json: a JSON object." when:"type=oauth2" enum:"form,json" default:"form" advanced:"true" class:"portable"`
	TokenHeaders map[string]string `json:"token_headers" title:"Headers" help:"Additional headers of the token request. Credentials are encrypted at rest. They are recognized by name, by value, or by the prefix secret: on the value." when:"type=oauth2" credentials:"true" advanced:"true" class:"site"`
	TokenAllow   []string          `json:"token_allow" title:"Allowed networks" help:"The token endpoint and its proxy may have a private, loopback or metadata address only if it is in one of these networks." when:"type=oauth2" class:"site"`
	TokenTimeout Duration          `json:"token_timeout" title:"Token timeout" help:"Time limit for one token request." when:"type=oauth2" default:"10s" advanced:"true" class:"portable"`
	TLS          TLSRules          `json:"tls" title:"TLS" help:"Server verification and client certificate for token_url or jwks_url." when:"type=oauth2,jwt"`
	Proxy        ProxyRules        `json:"proxy" title:"Proxy" help:"HTTP proxy for token_url or jwks_url." when:"type=oauth2,jwt" advanced:"true"`

	PGP PGPKeys `json:"pgp" title:"PGP" help:"OpenPGP keys that file channels and services use by this definition's name." when:"type=pgp"`

	HMAC HMACRules `json:"hmac" title:"Webhook signature" help:"The signature that a channel verifies, or that an HTTP connection adds to its requests." when:"type=hmac"`

	Description string `json:"description" title:"Description" help:"Free-form notes." multiline:"true" advanced:"true" class:"portable"`

	bindings
}

// Validate checks what tags cannot: that a secret is not empty, and where a
// token's keys come from.
func (s *SecuritySpec) Validate() Faults {
	var f Faults
	switch s.Type {
	case "basic":
		if s.Username == "" || strings.ContainsAny(s.Username, ":\r\n") {
			f.Report("/username", invalid.UserName.New().Extended(", got %q", s.Username))
		}
	case "ntlm":
		if s.Username == "" || strings.HasSuffix(s.Username, `\`) || strings.ContainsAny(s.Username, ":\r\n") {
			f.Report("/username", ntlmUser.New().Extended(", got %q", s.Username))
		}
	case "apikey":
		if !validHeader(s.Header, s.Prefix) {
			f.Report("/header", invalid.Header.New())
		}
		if k := s.Key.Clear(); k != "" && (len(k) < 8 || strings.ContainsAny(k, "\r\n\x00")) {
			f.Report("/key", invalid.TooShort.New("min", "8"))
		}
	case "jwt":
		s.validateJWT(&f)
		s.TLS.rejectMode(&f, "the scheme of jwks_url decides whether TLS is used")
	case "certificate":
		s.validateCertificate(&f)
	case "hmac":
		s.HMAC.validate(&f)
	case "pgp":
		s.PGP.validate(&f)
	case "oauth2":
		s.validateOAuth(&f)
		s.TLS.rejectMode(&f, "the scheme of token_url decides whether TLS is used")
	}
	return f
}

// tidy moves private keys out of the certificates, which are not encrypted.
func (s *SecuritySpec) tidy() {
	if s.Type == "jwt" { // stored oauth2 definitions must retain their form
		s.TLS.tidy()
	}
	var keys string
	if s.Assertion.Certificate, keys = keypair.Split(s.Assertion.Certificate); keys != "" && s.Assertion.Key.IsZero() {
		s.Assertion.Key = ClearSecret(keys)
	}
}

func (s *SecuritySpec) validateCertificate(f *Faults) {
	found, err := keypair.Read([]byte(s.Authority))
	switch {
	case err != nil:
		f.Report("/authority", message.Of(err))
	case len(found.Keys) > 0:
		f.Report("/authority", authorityHasKey.New())
	case len(found.Certificates) == 0:
		f.Report("/authority", invalid.NoCertificate.New())
	}
	if _, err := keypair.ReadRevoked([]byte(s.Revoked)); s.Revoked != "" && err != nil {
		f.Report("/revoked", message.Of(err))
	}
}

func (s *SecuritySpec) validateJWT(f *Faults) {
	shared := slices.ContainsFunc(s.Algorithms, func(a string) bool { return strings.HasPrefix(a, "HS") })
	public := slices.ContainsFunc(s.Algorithms, func(a string) bool { return !strings.HasPrefix(a, "HS") })
	sources := 0
	for _, set := range []bool{s.PublicKeys != "", s.JWKSFile != "", s.JWKSURL != ""} {
		if set {
			sources++
		}
	}
	switch {
	case len(s.Algorithms) == 0:
		f.Report("/algorithms", jwtNoAlgorithm.New())
	case shared && public:
		f.Report("/algorithms", jwtMixedAlgorithms.New())
	case shared && s.Secret.IsZero():
		f.Report("/secret", jwtSecretMissing.New())
	case shared && sources > 0:
		f.Report("/public_keys", jwtKeysUnused.New())
	case public && !s.Secret.IsZero():
		f.Report("/secret", jwtSecretUnused.New())
	case public && sources != 1:
		f.Report("/public_keys", jwtKeySource.New())
	}
	if c := s.Secret.Clear(); c != "" && len(c) < 32 {
		f.Report("/secret", jwtSecretShort.New().Extended(", got %d", len(c)))
	}
	if s.JWKSURL != "" {
		if u, err := url.Parse(s.JWKSURL); err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
			f.Report("/jwks_url", invalid.HTTPURL.New())
		}
	}
	for i, a := range s.JWKSAllow {
		if _, err := ParsePrefix(a); err != nil {
			f.Report("/jwks_allow/"+strconv.Itoa(i), message.Of(err))
		}
	}
	if s.JWKSURL != "" && s.JWKSEvery < Duration(1e9) {
		f.Report("/jwks_every", invalid.AtLeast.New("min", "1s").Extended(", got %s", s.JWKSEvery))
	}
}
