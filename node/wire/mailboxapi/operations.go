// Package mailboxapi declares the admin operation that connects a mailbox at Microsoft 365 or Google.
package mailboxapi

import (
	"net/http"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/odb"
)

// The values of [Mailbox.Provider].
const (
	Microsoft = "microsoft"
	Google    = "google"
)

// The values of [MailboxResult.State].
const (
	SignInRequired = "sign_in_required"
	TestFailed     = "test_failed"
	Saved          = "saved"
)

// Mailbox is the body of [ConnectMailbox].
type Mailbox struct {
	Provider     string `json:"provider" jsonschema:"microsoft or google"`
	Name         string `json:"name" jsonschema:"name of the security definition; the connections are NAME-smtp and NAME-imap"`
	Address      string `json:"address" jsonschema:"mail address of the mailbox"`
	Tenant       string `json:"tenant,omitempty" jsonschema:"for microsoft, the directory (tenant) ID or domain"`
	ClientID     string `json:"client_id" jsonschema:"ID of the application at the provider"`
	ClientSecret string `json:"client_secret" jsonschema:"secret of the application, or an env:, file: or cred: reference"`
	Send         bool   `json:"send,omitempty" jsonschema:"create an SMTP connection"`
	Receive      bool   `json:"receive,omitempty" jsonschema:"create an IMAP connection"`
	SaveAnyway   bool   `json:"save_anyway,omitempty" jsonschema:"save the connections even if a test fails"`

	AuthorizationURL string   `json:"authorization_url,omitempty" jsonschema:"replaces the provider's"`
	TokenURL         string   `json:"token_url,omitempty" jsonschema:"replaces the provider's"`
	Scopes           []string `json:"scopes,omitempty" jsonschema:"replaces the provider's"`
	SMTPServer       string   `json:"smtp_server,omitempty" jsonschema:"HOST or HOST:PORT; replaces the provider's"`
	IMAPServer       string   `json:"imap_server,omitempty" jsonschema:"HOST or HOST:PORT; replaces the provider's"`
	TLSMode          string   `json:"tls_mode,omitempty" jsonschema:"required, starttls or none; replaces the provider's for both connections"`
	CA               string   `json:"ca,omitempty" jsonschema:"PEM CA certificates that verify the servers and the token endpoint"`
	Allow            []string `json:"allow,omitempty" jsonschema:"private networks in which the servers and the token endpoint may be"`
	ProxyURL         string   `json:"proxy_url,omitempty" jsonschema:"HTTP proxy for the token endpoint"`
}

// MailboxResult says how far a mailbox is connected.
type MailboxResult struct {
	State       string              `json:"state" jsonschema:"sign_in_required, test_failed or saved"`
	Security    string              `json:"security" jsonschema:"name of the security definition, which is saved in every state"`
	Connections []MailboxConnection `json:"connections" jsonschema:"empty while a sign-in is required"`
}

// MailboxConnection is a connection of a mailbox, with the result of its test.
type MailboxConnection struct {
	Name string                       `json:"name"`
	Type string                       `json:"type" jsonschema:"smtp or imap"`
	Test connectionapi.ConnectionTest `json:"test"`
}

// ConnectMailbox is POST /mailboxes.
var ConnectMailbox = wire.Op[wire.Body[Mailbox], MailboxResult]{
	ID:      "connectMailbox",
	Method:  http.MethodPost,
	Path:    "/mailboxes",
	Role:    odb.Developer,
	Effect:  wire.Mutating,
	Summary: "Connect a mailbox at Microsoft 365 or Google. Saves an OAuth 2 security definition and reports that a sign-in is required. Repeated after the sign-in, it tests the SMTP and IMAP connections and saves them.",
}
