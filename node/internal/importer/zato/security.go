package zato

import (
	"fmt"
	"net/textproto"
	"regexp"
	"slices"
	"strings"
)

// securitySection names the type of credential that a section of its own has in
// exports of 3.0; empty for other sections.
func securitySection(section string) string {
	if slices.Contains(sortedKeys(securityTypes()), section) {
		return section
	}
	return ""
}

// securityTypes are the types of credentials, with the reason why one is not
// made; those with an empty reason are.
func securityTypes() map[string]string {
	return map[string]string{
		"basic_auth":         "",
		"apikey":             "",
		"bearer_token":       "",
		"oauth":              "OAuth 1.0 signatures are not supported",
		"jwt":                "these tokens are issued by Zato's login service, which Signalbox does not have; use basic, or jwt with an identity provider's keys",
		"ntlm":               "",
		"wss":                "a UsernameToken is copied to the outgoing SOAP connections that name it; for a channel, use a basic credential and set soap.username_token",
		"aws":                "its access key is copied to the S3 connections that name it",
		"openstack":          "OpenStack is not supported",
		"openstack_security": "OpenStack is not supported",
		"xpath_sec":          "credentials in the message body are not supported",
		"tech_acc":           "technical accounts contain only a password hash",
		"vault_conn_sec":     "vault authentication is not supported",
		"tls_channel_sec":    "it does not specify the CA for client certificates; create a credential of type certificate with that CA",
		"tls_key_cert":       "client certificates are set on the outgoing connection, in tls.cert and tls.key",
		"tls_ca_cert":        "CA certificates are set on the outgoing connection, in tls.ca",
		"mtls":               "it does not specify the CA for client certificates; create a credential of type certificate with that CA",
		"spnego":             "Kerberos is not supported",
	}
}

// securityAttributes says what becomes of the attributes of credentials.
func securityAttributes() []attribute {
	return slices.Concat(
		mapped("type", "type"),
		mapped("username, header", "username"),
		mapped("password, key", "password", "secret"),
		mapped("realm", "realm"),
		mapped("header", "header", "static_header"),
		mapped("prefix", "static_prefix"),
		mapped("key", "static_token"),
		formed(isTruth, mapped("type", "is_static_token")),
		guarding(mapped("issuer", "issuer")),
		guarding(formed(isTexts, mapped("audience", "audience"))),
		guarding(mapped("jwks_url", "jwks_url")),
		formed(nil, mapped("claims", "claims")),
		mapped("token_url", "auth_endpoint", "auth_server_url"),
		mapped("grant, client_auth, user, token_format", "grant_type", "client_auth_method", "client_id_field", "client_secret_field", "data_format"),
		formed(isTexts, mapped("scopes", "scopes")),
		formed(nil, mapped("params", "extra_fields")),
		noted(isTrue, "the credential's rate limit is not imported; set rate_limit on the channel", "is_rate_limit_active"),
		noted(isSet, "the credential's rate limit is not imported; set rate_limit on the channel", "rate_limiting", "quota_tier"),
		harmless("handled with is_rate_limit_active", "rate_limit_def", "rate_limit_type", "rate_limit_check_parent_def"),
		harmless("a Zato storage detail, or applies to another credential type", "password_type", "sec_type", "jwt_algorithm",
			"key_id", "private_key", "proto_version", "sig_method", "max_nonce_log", "ttl", "mode", "use_digest", "reject_empty_nonce_creat",
			"reject_stale_tokens", "reject_expiry_limit", "nonce_freshness_time"),
	)
}

// security makes a credential.
func (c *converter) security(j *job) {
	reason, known := securityTypes()[j.o.sub]
	switch {
	case j.o.sub == "":
		j.leave("add a type", "it has no type")
	case !known:
		j.leave("", "the credential type %q is unknown", shownName(j.o.sub))
	case reason != "":
		j.leave("", "%s", reason)
	}
	switch j.o.sub {
	case "basic_auth":
		j.set("type", "basic")
		j.set("username", j.text("username"))
		if realm := j.text("realm"); realm != "" {
			j.set("realm", realm)
		}
		c.secret(j, "password", "password", "secret")
	case "ntlm":
		j.set("type", "ntlm")
		j.set("username", j.text("username"))
		c.secret(j, "password", "password", "secret")
	case "apikey":
		c.apiKey(j)
	case "bearer_token":
		c.bearer(j)
	}
}

// headerLike is a user of an API key that is meant for the header, as it was up
// to 3.2 and is not since.
var headerLike = regexp.MustCompile(`(?i)^(http_)?(x[-_][a-z0-9_-]+|authorization|api[-_]?key|[a-z0-9_-]*(api[-_]?key|token))$`)

// minAPIKey is the shortest key that [odb.SecuritySpec] accepts.
const minAPIKey = 8

func (c *converter) apiKey(j *job) {
	j.set("type", "apikey")
	username, header := j.text("username"), j.text("header")
	switch {
	case header != "" || username == "":
		j.set("username", username)
	case j.o.old() || headerLike.MatchString(username):
		header = username
		if !j.o.old() {
			j.note("username", "looks like a header name and is used as one")
		}
	default:
		j.set("username", username)
	}
	if rest, ok := strings.CutPrefix(header, "HTTP_"); ok { // as WSGI writes it
		header = textproto.CanonicalMIMEHeaderKey(strings.ReplaceAll(rest, "_", "-"))
	}
	if header != "" {
		j.set("header", header)
	}
	c.secret(j, "key", "password", "secret")
	if key, ok := j.spec["key"].(string); ok && len(key) < minAPIKey {
		j.leave(fmt.Sprintf("give %s a key of at least %d characters, in the file and in its clients, and import again", shownName(j.o.name), minAPIKey), "its API key must have at least %d characters", minAPIKey)
	}
}

// bearer makes what there is here of the three things that a bearer token is in
// 4.x: a fixed token is an API key, a check of tokens is jwt, and a client that
// fetches tokens is oauth2. Exports of 4.x say of a fixed token that it is one, and
// do not have it.
func (c *converter) bearer(j *job) {
	fixed, said := truth(j.o.attrs["is_static_token"])
	if !said {
		fixed = isSet(j.o.attrs["static_header"]) && !isSet(j.o.attrs["jwks_url"])
	}
	switch {
	case fixed || isSet(j.o.attrs["static_token"]):
		j.set("type", "apikey")
		j.set("username", j.text("username"))
		j.set("header", orElse(j.text("static_header"), "Authorization"))
		j.set("prefix", orElse(j.text("static_prefix"), "Bearer"))
		c.secret(j, "key", "static_token")
	case isSet(j.o.attrs["jwks_url"]):
		j.set("type", "jwt")
		j.set("jwks_url", j.text("jwks_url"))
		if issuer := j.text("issuer"); issuer != "" {
			j.set("issuer", issuer)
		}
		if audience := texts(j.o.attrs["audience"]); len(audience) > 0 {
			j.set("audience", audience)
		} else {
			j.note("audience", "tokens with an aud claim are rejected until you set audience")
		}
		j.claims()
		j.note("jwks_url", "tokens must be signed with RS256; list other algorithms in algorithms")
		for _, attr := range []string{"auth_endpoint", "auth_server_url"} {
			if isSet(j.o.attrs[attr]) {
				j.note(attr, "incoming tokens are verified, but tokens for outgoing calls are not fetched")
			}
		}
	default:
		c.oauth(j)
	}
}

// claims reads the claims that a token must have: name=value, or an object.
func (j *job) claims() {
	out := map[string]string{}
	switch v := j.o.attrs["claims"].(type) {
	case map[string]any:
		for name, value := range v {
			out[name] = scalarText(value)
		}
	default:
		for _, claim := range texts(v) {
			name, value, ok := strings.Cut(claim, "=")
			if !ok {
				j.leave("", "claims: an entry does not match name=value, and omitting it would admit more callers")
				return
			}
			out[strings.TrimSpace(name)] = strings.TrimSpace(value)
		}
		if list, ok := v.([]any); ok && len(list) != len(out) {
			j.leave("", "claims: an entry does not match name=value, and omitting it would admit more callers")
		}
	}
	if len(out) > 0 {
		j.set("claims", out)
	}
}

func orElse(text, other string) string {
	if text == "" {
		return other
	}
	return text
}
