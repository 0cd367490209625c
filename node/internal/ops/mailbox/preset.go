// Package mailbox generates the definitions for a mailbox at Microsoft 365 or Google. It stores nothing.
package mailbox

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/mail"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/wire/mailboxapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	mailboxTenant = message.Template{Code: "mailbox_tenant", Text: "must be the directory (tenant) ID, or a domain such as example.onmicrosoft.com"}
	mailboxServer = message.Template{Code: "mailbox_server", Text: "must be HOST or HOST:PORT"}
)

// smtpPingEvery limits the logins of health checks as the default of IMAP does, because the provider counts both.
const smtpPingEvery = "5m"

// provider has the documented settings of a mail service. TENANT in a URL stands for the tenant.
type provider struct {
	authorizationURL, tokenURL string
	params                     map[string]string // of the authorization request
	scopes                     []string          // for either protocol
	smtp, imap                 server
}

type server struct {
	host    string
	port    int
	tlsMode string
	scopes  []string
}

func providerNamed(name string) (provider, bool) {
	switch name {
	case mailboxapi.Microsoft:
		// Without prompt=consent, which fails where only an administrator may consent.
		return provider{
			authorizationURL: "https://login.microsoftonline.com/TENANT/oauth2/v2.0/authorize",
			tokenURL:         "https://login.microsoftonline.com/TENANT/oauth2/v2.0/token",
			scopes:           []string{"offline_access"},
			smtp:             server{"smtp.office365.com", 587, odb.TLSStart, []string{"https://outlook.office.com/SMTP.Send"}},
			imap:             server{"outlook.office365.com", 993, odb.TLSRequired, []string{"https://outlook.office.com/IMAP.AccessAsUser.All"}},
		}, true
	case mailboxapi.Google:
		// Google issues a refresh token only for offline access, and only when it shows the consent screen.
		return provider{
			authorizationURL: "https://accounts.google.com/o/oauth2/v2/auth",
			tokenURL:         "https://oauth2.googleapis.com/token",
			params:           map[string]string{"access_type": "offline", "prompt": "consent"},
			scopes:           []string{"https://mail.google.com/"},
			smtp:             server{host: "smtp.gmail.com", port: 465, tlsMode: odb.TLSRequired},
			imap:             server{host: "imap.gmail.com", port: 993, tlsMode: odb.TLSRequired},
		}, true
	}
	return provider{}, false
}

// Definition is a generated definition. Its secret is in plaintext.
type Definition struct {
	Kind, Name, Type string
	Spec             json.RawMessage
}

type object = map[string]any

// Definitions returns the security definition of a mailbox, and the connections that use it. The error has
// faults that point into in.
func Definitions(in mailboxapi.Mailbox) (security Definition, connections []Definition, err error) {
	in = trimmed(in)
	p, known := providerNamed(in.Provider)
	faults := check(in)
	if !known {
		faults.Add("/provider", "must be %s or %s, got %.50q", mailboxapi.Microsoft, mailboxapi.Google, in.Provider)
	}
	if in.Send {
		p.scopes = append(p.scopes, p.smtp.scopes...)
		spec := connectionSpec(in, p.smtp.replaced(in.SMTPServer, "/smtp_server", &faults))
		spec["smtp"] = object{"from": in.Address}
		spec["ping_every"] = smtpPingEvery
		connections = append(connections, definition("outgoing", in.Name+"-smtp", "smtp", spec))
	}
	if in.Receive {
		p.scopes = append(p.scopes, p.imap.scopes...)
		spec := connectionSpec(in, p.imap.replaced(in.IMAPServer, "/imap_server", &faults))
		connections = append(connections, definition("outgoing", in.Name+"-imap", "imap", spec))
	}
	return definition("security", in.Name, "oauth2", securitySpec(in, p)), connections, faults.Err("connect the mailbox", "")
}

// trimmed removes the spaces that are easily copied with a value.
func trimmed(in mailboxapi.Mailbox) mailboxapi.Mailbox {
	for _, text := range []*string{&in.Address, &in.Tenant, &in.ClientID, &in.ClientSecret, &in.AuthorizationURL, &in.TokenURL, &in.SMTPServer, &in.IMAPServer, &in.ProxyURL} {
		*text = strings.TrimSpace(*text)
	}
	in.Name = odb.CleanName(strings.TrimSpace(in.Name))
	return in
}

var tenantPattern = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9.-]*$`)

func check(in mailboxapi.Mailbox) (faults odb.Faults) {
	if err := cmp.Or(odb.CheckName(in.Name), odb.CheckName(in.Name+"-smtp")); err != nil {
		faults.Report("/name", message.Of(err))
	}
	if parsed, err := mail.ParseAddress(in.Address); err != nil || parsed.Address != in.Address {
		faults.Report("/address", invalid.Mail.New("example", "orders@example.com", "value", fmt.Sprintf("%.100q", in.Address)))
	}
	needsTenant := in.Provider == mailboxapi.Microsoft && (in.AuthorizationURL == "" || in.TokenURL == "")
	if needsTenant && !tenantPattern.MatchString(in.Tenant) {
		faults.Report("/tenant", mailboxTenant.New())
	}
	if in.ClientID == "" {
		faults.Report("/client_id", invalid.Required.New())
	}
	if in.ClientSecret == "" {
		faults.Report("/client_secret", invalid.Required.New())
	}
	if !in.Send && !in.Receive {
		faults.Report("/send", invalid.RequiredUnless.New("other", "receive"))
	}
	return faults
}

// replaced returns the server at HOST or HOST:PORT, or s if address is empty.
func (s server) replaced(address, pointer string, faults *odb.Faults) server {
	if !strings.Contains(address, ":") {
		s.host = cmp.Or(address, s.host)
		return s
	}
	host, port, _ := net.SplitHostPort(address) // both are empty after an error
	number, err := strconv.ParseUint(port, 10, 16)
	if err != nil || host == "" {
		faults.Report(pointer, mailboxServer.New().Extended(", got %.100q", address))
	}
	s.host, s.port = host, int(number)
	return s
}

func securitySpec(in mailboxapi.Mailbox, p provider) object {
	params := map[string]string{"login_hint": in.Address}
	maps.Copy(params, p.params)
	if len(in.Scopes) > 0 {
		p.scopes = in.Scopes
	}
	withTenant := strings.NewReplacer("TENANT", in.Tenant).Replace
	return object{
		"grant":         odb.GrantAuthorizationCode,
		"token_url":     cmp.Or(in.TokenURL, withTenant(p.tokenURL)),
		"client_id":     in.ClientID,
		"client_secret": secretOf(in.ClientSecret),
		"client_auth":   odb.ClientAuthBody,
		"scopes":        append([]string{}, p.scopes...),
		"token_allow":   append([]string{}, in.Allow...),
		"tls":           object{"ca": in.CA},
		"proxy":         object{"url": in.ProxyURL},
		// Microsoft's portal accepts http only with localhost.
		"consent": object{"url": cmp.Or(in.AuthorizationURL, withTenant(p.authorizationURL)), "params": params, "loopback_host": "localhost"},
	}
}

// secretOf returns a secret or a reference as it is written in a spec.
func secretOf(text string) any {
	if scheme, _, found := strings.Cut(text, ":"); found && slices.Contains([]string{"env", "file", "cred"}, scheme) {
		return object{"ref": text}
	}
	return text
}

func connectionSpec(in mailboxapi.Mailbox, s server) object {
	tls := object{"mode": cmp.Or(in.TLSMode, s.tlsMode)}
	if in.TLSMode != odb.TLSNone {
		tls["ca"] = in.CA
	}
	return object{
		"host":     s.host,
		"port":     s.port,
		"username": in.Address,
		"security": in.Name,
		"tls":      tls,
		"allow":    append([]string{}, in.Allow...),
	}
}

func definition(kind, name, typ string, spec object) Definition {
	spec["type"] = typ
	text, _ := json.Marshal(spec) //nolint:errcheck // strings and numbers always encode
	return Definition{Kind: kind, Name: name, Type: typ, Spec: text}
}

// InputPointer returns the field of [mailboxapi.Mailbox] from which a field of d comes, or "".
func (d Definition) InputPointer(pointer string) string {
	for from, to := range map[string]string{
		"/consent/url": "/authorization_url", "/token_url": "/token_url", "/scopes": "/scopes",
		"/client_id": "/client_id", "/client_secret": "/client_secret", "/proxy": "/proxy_url",
		"/token_allow": "/allow", "/allow": "/allow", "/tls/mode": "/tls_mode", "/tls/ca": "/ca",
		"/host": "/" + d.Type + "_server", "/port": "/" + d.Type + "_server", "/username": "/address",
	} {
		if pointer == from || strings.HasPrefix(pointer, from+"/") {
			return to
		}
	}
	return ""
}
