package odb

import (
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	identityNoRoles     = message.Template{Code: "identity_no_roles", Text: "must map at least one group to a role, such as esb-admins: admin"}
	identityRole        = message.Template{Code: "identity_role", Text: "must map a group to viewer, support, operator, developer or admin"}
	identityIssuer      = message.Template{Code: "identity_issuer", Text: "must be a URL without credentials or a query, such as https://id.example.com"}
	identityNeedsHTTPS  = message.Template{Code: "identity_needs_https", Text: "must use https, unless its host is a loopback address such as 127.0.0.1"}
	identityConsoleURL  = message.Template{Code: "identity_console_url", Text: "must be an https URL without a path, such as https://node1.example.com:8183"}
	identityParam       = message.Template{Code: "identity_param", Text: "cannot be set here, because the sign-in flow controls it"}
	identityClaim       = message.Template{Code: "identity_claim", Text: "must name a claim, such as groups"}
	identityClaimValues = message.Template{Code: "identity_claim_values", Text: "must map a claim to its accepted values, such as acr: mfa"}
	identityUserFilter  = message.Template{Code: "identity_user_filter", Text: "must contain :username, as in (uid=:username)"}
	identityGroupFilter = message.Template{Code: "identity_group_filter", Text: "must contain :dn or :uid, as in (member=:dn)"}
	identityGroupBase   = message.Template{
		Code: "identity_group_base",
		Text: "is required unless every group in roles is a full DN, because a group of the same name anywhere in the directory would grant the role",
	}
)

// The values of [IdentitySpec.Type].
const (
	IdentityOIDC = "oidc"
	IdentityLDAP = "ldap"
)

// IdentitySpec lets the users of an OpenID Connect provider or an LDAP directory sign in to the cluster.
type IdentitySpec struct {
	Type  string `json:"type" title:"Type" help:"oidc: an OpenID Connect provider; ldap: an LDAP directory or Active Directory." enum:"oidc,ldap" default:"oidc" class:"site"`
	Label string `json:"label" title:"Label" help:"Shown on the sign-in page. Defaults to the name." example:"Acme ID" class:"site"`

	Issuer       string   `json:"issuer" title:"Issuer" help:"The provider's issuer URL, exactly as its discovery document states it." when:"type=oidc" required:"true" example:"https://id.example.com" class:"site"`
	ClientID     string   `json:"client_id" title:"Client ID" help:"ID of the application at the provider." when:"type=oidc" required:"true" class:"site"`
	ClientSecret Secret   `json:"client_secret" title:"Client secret" help:"Secret of the application. A public client has none." when:"type=oidc" class:"site"`
	ConsoleURLs  []string `json:"console_urls" title:"Web console addresses" help:"The addresses at which users open the web console. Register each one at the provider as a redirect URI, followed by /oidc/callback. The desktop app and the CLI use http://127.0.0.1:28183/oidc/callback instead." when:"type=oidc" example:"https://node1.example.com:8183" class:"site"`
	Allow        []string `json:"allow" title:"Allowed networks" help:"The provider and its proxy may have a private, loopback or metadata address only if it is in one of these networks." when:"type=oidc" class:"site"`

	Connection string `json:"connection" title:"Connection" help:"An outgoing connection of type ldap. Services can use it too, so its account should only be allowed to read." when:"type=ldap" ref:"outgoing" required:"true" types:"ldap" class:"site"`
	GroupBase  string `json:"group_base" title:"Group base DN" help:"Where groups are searched. Defaults to the connection's base DN. Required unless every group in roles is a full DN." when:"type=ldap" example:"ou=groups,dc=example,dc=com" class:"site"`

	Roles   map[string]string `json:"roles" title:"Roles" help:"Maps groups to viewer, support, operator, developer or admin. A user gets the highest role of their groups, and no access without one." class:"site"`
	Recheck Duration          `json:"recheck" title:"Recheck interval" help:"A user who loses a group loses its role within this time: browser sessions and tokens expire, and the desktop app renews its sign-in. From 5m to 12h." default:"12h" class:"site"`
	Enabled bool              `json:"enabled" title:"Enabled" help:"Disabling the provider denies access to its users immediately." default:"true" class:"site"`

	Scopes      []string          `json:"scopes" title:"Scopes" help:"Scopes to request in addition to openid. By default, those of profile, email and groups that the provider supports." when:"type=oidc" advanced:"true" class:"site"`
	UserClaim   string            `json:"user_claim" title:"User claim" help:"Claim that names the user in the audit log. If it is missing, email, upn or sub is used." when:"type=oidc" default:"preferred_username" advanced:"true" class:"site"`
	GroupsClaim string            `json:"groups_claim" title:"Groups claim" help:"Claim that lists the groups, in the ID token or else in the user info. Dots select a nested claim, as in realm_access.roles. With email, roles maps addresses, and Google Workspace domains as @example.com." when:"type=oidc" default:"groups" advanced:"true" class:"site"`
	Params      map[string]string `json:"params" title:"Parameters" help:"Additional parameters of the authorization request, such as prompt or access_type." when:"type=oidc" advanced:"true" class:"site"`
	TLS         TLSRules          `json:"tls" title:"TLS" help:"Server verification and client certificate for the provider." when:"type=oidc" advanced:"true"`
	Proxy       ProxyRules        `json:"proxy" title:"Proxy" help:"HTTP proxy for requests to the provider." when:"type=oidc" advanced:"true"`

	LoopbackHost   string            `json:"loopback_host" title:"Loopback host" help:"Host in the redirect URI of the desktop app and the CLI." enum:"127.0.0.1,localhost" default:"127.0.0.1" when:"type=oidc" advanced:"true" class:"site"`
	ClientAuth     string            `json:"client_auth" title:"Client authentication" help:"auto: basic, unless the provider lists only post; basic: the secret is sent in the Authorization header; post: the secret is sent in the request body." enum:"auto,basic,post" default:"auto" when:"type=oidc" advanced:"true" class:"site"`
	PublicNative   bool              `json:"public_native" title:"App and CLI are public clients" help:"Send the client secret only for sign-ins to the web console. Entra ID requires this for desktop redirect URIs and the device flow." when:"type=oidc" advanced:"true" class:"site"`
	OfflineAccess  bool              `json:"offline_access" title:"Request offline access" help:"Request the scope offline_access for the desktop app. Disable this if the provider denies it to some users." default:"true" when:"type=oidc" advanced:"true" class:"site"`
	UserInfo       bool              `json:"user_info" title:"Read the user info" help:"Request the user info if the ID token lacks the groups or the name. Disable this for AD FS." default:"true" when:"type=oidc" advanced:"true" class:"site"`
	RequiredClaims map[string]string `json:"required_claims" title:"Required claims" help:"Values that claims of the ID token must have at sign-in, such as mfa for acr. Separate alternatives with spaces. After a change, desktop apps must sign in again." when:"type=oidc" advanced:"true" class:"site"`
	MaxAge         Duration          `json:"max_age" title:"Maximum authentication age" help:"Reject a sign-in if the user last authenticated at the provider longer ago than this. By default, there is no limit." when:"type=oidc" advanced:"true" class:"site"`

	AllowUnverifiedEmail bool `json:"allow_unverified_email" title:"Accept addresses without verification" help:"With groups_claim=email, also accept an address for which the provider sends no email_verified claim. Use it only if users cannot choose their address." when:"type=oidc" advanced:"true" class:"site"`

	UserFilter  string `json:"user_filter" title:"User filter" help:"Finds the user. :username stands for the name that was entered." when:"type=ldap" default:"(|(uid=:username)(sAMAccountName=:username)(userPrincipalName=:username))" advanced:"true" class:"site"`
	GroupFilter string `json:"group_filter" title:"Group filter" help:"Finds the user's groups. :dn stands for the user's DN, and :uid for the user's uid or sAMAccountName." when:"type=ldap" default:"(|(member=:dn)(uniqueMember=:dn)(memberUid=:uid))" advanced:"true" class:"site"`

	Description string `json:"description" title:"Description" help:"Free-form notes." multiline:"true" advanced:"true" class:"site"`
}

// Validate implements [Spec].
func (s *IdentitySpec) Validate() Faults {
	var f Faults
	switch s.Type {
	case IdentityOIDC:
		s.validateOIDC(&f)
	case IdentityLDAP:
		s.validateLDAP(&f)
	}
	if len(s.Roles) == 0 {
		f.Report("/roles", identityNoRoles.New())
	}
	for _, group := range sortedKeys(s.Roles) {
		if role := s.Roles[group]; group == "" || Role(role).Level() == 0 {
			f.Report("/roles/"+escapePointer(group), identityRole.New().Extended(", got %.40q", role))
		}
	}
	if s.Recheck.Std() < 5*time.Minute || s.Recheck.Std() > 12*time.Hour {
		f.Report("/recheck", invalid.FromTo.New("min", "5m", "max", "12h").Extended(", got %s", s.Recheck))
	}
	return f
}

func (s *IdentitySpec) validateOIDC(f *Faults) {
	u, err := url.Parse(s.Issuer)
	switch {
	case err != nil || !isHTTPURL(u) || u.User != nil || strings.ContainsAny(s.Issuer, "?#"):
		f.Report("/issuer", identityIssuer.New())
	case u.Scheme != "https" && !isLoopbackAddress(u.Hostname()):
		f.Report("/issuer", identityNeedsHTTPS.New())
	}
	for i, address := range s.ConsoleURLs {
		u, err := url.Parse(address)
		if err != nil || u.Hostname() == "" || strings.TrimSuffix(address, "/") != "https://"+u.Host {
			f.Report("/console_urls/"+strconv.Itoa(i), identityConsoleURL.New())
		}
	}
	for i, network := range s.Allow {
		if _, err := ParsePrefix(network); err != nil {
			f.Report("/allow/"+strconv.Itoa(i), message.Of(err))
		}
	}
	reserved := []string{
		"client_id", "client_secret", "code_challenge", "code_challenge_method", "nonce", "redirect_uri", "request", "request_uri",
		"response_mode", "response_type", "scope", "state",
	}
	for _, name := range sortedKeys(s.Params) {
		if slices.Contains(reserved, name) {
			f.Report("/params/"+escapePointer(name), identityParam.New())
		}
	}
	if s.GroupsClaim == "" {
		f.Report("/groups_claim", identityClaim.New())
	}
	for _, name := range sortedKeys(s.RequiredClaims) {
		if name == "" || strings.TrimSpace(s.RequiredClaims[name]) == "" {
			f.Report("/required_claims/"+escapePointer(name), identityClaimValues.New())
		}
	}
	if s.MaxAge != 0 && s.MaxAge.Std() < time.Second {
		f.Report("/max_age", invalid.AtLeast.New("min", "1s").Extended(", got %s", s.MaxAge))
	}
	s.TLS.rejectMode(f, "the scheme of issuer decides whether TLS is used")
	_ = EachSecret(s, func(pointer string, secret *Secret) error { // the function returns no error
		if secret.IsOutside() {
			f.Report(pointer, invalid.SecretReference.New("subject", "secret"))
		}
		return nil
	})
}

func (s *IdentitySpec) validateLDAP(f *Faults) {
	if !strings.Contains(s.UserFilter, ":username") {
		f.Report("/user_filter", identityUserFilter.New())
	}
	if !strings.Contains(s.GroupFilter, "=:dn") && !strings.Contains(s.GroupFilter, "=:uid") {
		f.Report("/group_filter", identityGroupFilter.New())
	}
	shortNames := slices.ContainsFunc(sortedKeys(s.Roles), func(group string) bool { return !strings.Contains(group, "=") })
	switch {
	case s.GroupBase != "" && !strings.Contains(s.GroupBase, "="):
		f.Report("/group_base", invalid.Syntax.New("subject", "a distinguished name", "example", "ou=groups,dc=example,dc=com"))
	case s.GroupBase == "" && shortNames:
		f.Report("/group_base", identityGroupBase.New())
	}
}

func isLoopbackAddress(host string) bool {
	addr, err := netip.ParseAddr(host)
	return err == nil && addr.IsLoopback()
}
