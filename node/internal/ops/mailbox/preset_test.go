package mailbox_test

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/internal/ops/mailbox"
	"signalbox.internal/node/wire/mailboxapi"
	"signalbox.internal/odb"
)

func valid(provider string) mailboxapi.Mailbox {
	return mailboxapi.Mailbox{
		Provider: provider, Name: "office", Address: " ann@example.com ", Tenant: "example.com", ClientID: "app", ClientSecret: "env:SECRET", Send: true, Receive: true,
	}
}

func describe(t *testing.T, d mailbox.Definition) string {
	t.Helper()
	decoded, err := odb.Decode(d.Kind, d.Spec)
	switch s := decoded.(type) {
	case *odb.SecuritySpec:
		return fmt.Sprintln(s.Consent.URL, s.Consent.Params, s.TokenURL, s.Scopes, s.ClientSecret.Ref())
	case *odb.OutgoingSpec:
		return fmt.Sprintln(d.Name, s.Host, s.Port, s.TLS.Mode, s.Username, s.PingEvery, s.SMTP.ConfirmTimeout)
	}
	t.Fatalf("%s: %v", d.Name, err)
	return ""
}

func TestPresets(t *testing.T) {
	for provider, want := range map[string]string{
		mailboxapi.Microsoft: "https://login.microsoftonline.com/example.com/oauth2/v2.0/authorize map[login_hint:ann@example.com] " +
			"https://login.microsoftonline.com/example.com/oauth2/v2.0/token " +
			"[offline_access https://outlook.office.com/SMTP.Send https://outlook.office.com/IMAP.AccessAsUser.All] env:SECRET\n" +
			"office-smtp smtp.office365.com 587 starttls ann@example.com 5m 10m\n" +
			"office-imap outlook.office365.com 993 required ann@example.com 5m 0s\n",
		mailboxapi.Google: "https://accounts.google.com/o/oauth2/v2/auth map[access_type:offline login_hint:ann@example.com prompt:consent] " +
			"https://oauth2.googleapis.com/token [https://mail.google.com/] env:SECRET\n" +
			"office-smtp smtp.gmail.com 465 required ann@example.com 5m 10m\n" +
			"office-imap imap.gmail.com 993 required ann@example.com 5m 0s\n",
	} {
		security, connections, err := mailbox.Definitions(valid(provider))
		if err != nil {
			t.Fatal(err)
		}
		if got := describe(t, security) + describe(t, connections[0]) + describe(t, connections[1]); got != want {
			t.Errorf("got\n%swant\n%s", got, want)
		}
	}
}

func TestInvalidInput(t *testing.T) {
	for pointer, change := range map[string]func(*mailboxapi.Mailbox){
		"/provider":      func(m *mailboxapi.Mailbox) { m.Provider = "other" },
		"/name":          func(m *mailboxapi.Mailbox) { m.Name = "" },
		"/address":       func(m *mailboxapi.Mailbox) { m.Address = "Ann <ann@example.com>" },
		"/tenant":        func(m *mailboxapi.Mailbox) { m.Tenant = "a/b" },
		"/client_secret": func(m *mailboxapi.Mailbox) { m.ClientSecret = " " },
		"/send":          func(m *mailboxapi.Mailbox) { m.Send, m.Receive = false, false },
		"/imap_server":   func(m *mailboxapi.Mailbox) { m.IMAPServer = "host:99999" },
	} {
		in := valid(mailboxapi.Microsoft)
		change(&in)
		if _, _, err := mailbox.Definitions(in); err == nil || !strings.Contains(err.Error(), pointer+":") {
			t.Errorf("got %v, want a fault at %s", err, pointer)
		}
	}
}
