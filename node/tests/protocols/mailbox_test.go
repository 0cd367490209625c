package protocols_test

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/build/ownnet"
	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector/mail/mailtest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/alertapi"
	"signalbox.internal/node/wire/auditapi"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/consentapi"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/node/wire/mailboxapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

// mailboxSite is two nodes, an OAuth 2 provider, and Dovecot, which verifies tokens at that provider.
type mailboxSite struct {
	t           *testing.T
	first, next *nodetest.Node
	log         *testkit.Buffer
	provider    *testservers.OIDCProvider
	relay       *mailtest.SMTP
	inbox       mailtest.Mailbox
	input       mailboxapi.Mailbox
}

func newMailboxSite(t *testing.T) *mailboxSite {
	t.Helper()
	s := &mailboxSite{t: t, log: &testkit.Buffer{}, provider: testservers.OIDC(t), relay: mailtest.NewSMTP(t, mailtest.SMTPOptions{})}
	server, submission := testservers.DovecotWithOAuth(t, s.provider, s.relay.Port)
	s.inbox = mailtest.Mailbox{Server: server, User: "ann@example.com"}
	s.first = nodetest.Start(t, nodetest.Options{Log: s.log, Settings: map[string]string{"odb": "replicated", "network": "bench"}})
	s.next = nodetest.Join(t, "next", s.first.JoinToken(joinapi.CreateJoinToken{}).Token)
	kittest.AwaitMembers(t, s.first, s.next)
	s.input = mailboxapi.Mailbox{
		Provider: mailboxapi.Microsoft, Name: "office", Address: s.inbox.User, ClientID: s.provider.User, ClientSecret: s.provider.Password, Send: true, Receive: true,
		AuthorizationURL: s.provider.Issuer + "/auth", TokenURL: s.provider.Issuer + "/token",
		SMTPServer: fmt.Sprint("127.0.0.1:", submission), IMAPServer: server.Address(), TLSMode: odb.TLSNone, Allow: []string{"127.0.0.1"},
	}
	return s
}

func (s *mailboxSite) connect(in mailboxapi.Mailbox, want string) {
	s.t.Helper()
	got, err := s.first.API.Call(s.t.Context(), mailboxapi.ConnectMailbox, wire.WithBody(in))
	if err != nil || got.State != want {
		s.t.Fatalf("got %+v, %v; want the state %s", got, err, want)
	}
}

// signIn acts as the app or the CLI, with the browser of a user.
func (s *mailboxSite) signIn(security, user string) error {
	addresses, result := make(chan string), make(chan error, 1)
	go func() {
		result <- s.first.API.ConsentWithBrowser(s.t.Context(), security, func(address string) error {
			addresses <- address
			return nil
		})
	}()
	select {
	case address := <-addresses:
		s.provider.Browser(user).Complete(address)
		return <-result
	case err := <-result:
		return err
	}
}

func (s *mailboxSite) awaitMail(count int) {
	s.t.Helper()
	testkit.Eventually(s.t, fmt.Sprint(count, " mails have arrived"), func() bool { return len(s.relay.Received()) == count })
}

const mailboxReply = `import { mailSchema, service } from "@signalbox/sdk";
export const reply = service({ name: "mailbox.reply", input: mailSchema(),
  handle: (ctx, mail) => ctx.conn.mail("office-smtp").send({ to: ["bob@example.org"], subject: mail.subject, text: "received" }) });`

func TestMailboxWithOAuth(t *testing.T) {
	t.Parallel()
	if !ownnet.Inside(t) {
		return
	}
	s := newMailboxSite(t)
	s.setUp()
	s.first.Deploy("mailbox", mailboxReply)
	s.first.Apply(`{kind: channel, name: orders, spec: {transport: imap, connection: office-imap, service: mailbox.reply, nodes: next}}
---
{kind: notifier, name: ops, spec: {connection: office-smtp, to: [ops@example.org], rules: [backup_age]}}`)
	kittest.Check(t, s.inbox.Append("INBOX", []byte("Subject: first\r\n\r\n1")))
	s.awaitMail(1)

	ctx := t.Context()
	security := kittest.Must(s.first.API.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: "security", Name: "office"}))(t)
	kittest.Must(s.first.API.RenameDefinition(ctx, security, definitionapi.RenameDefinition{Name: "renamed"}))(t)
	kittest.Must(s.first.API.Call(ctx, keyapi.RotateKeysOp, wire.WithBody(keyapi.RotateKeys{})))(t)
	kittest.Must(s.first.API.Call(ctx, alertapi.TestNotifier, wire.Name{Name: "ops"}))(t)
	s.awaitMail(2)

	s.revokeAndRenew()
	s.wantRolesAndAudit()
	google := s.input
	google.Provider, google.Name = mailboxapi.Google, "gmail"
	s.connect(google, mailboxapi.SignInRequired)
	kittest.Check(t, s.signIn("gmail", "ann"))
	s.connect(google, mailboxapi.Saved)
}

// setUp succeeds after a wrong client secret and a sign-in with the wrong account.
func (s *mailboxSite) setUp() {
	t := s.t
	wrong := s.input
	wrong.ClientSecret = "mistyped-s3cret"
	s.connect(wrong, mailboxapi.SignInRequired)
	err := s.signIn("office", "ann")
	if problem, ok := errors.AsType[*api.Problem](err); !ok || !problem.Diagnosis.Is(base.CauseOAuthClientRejected) {
		t.Fatalf("with a wrong client secret: %v", err)
	}
	s.connect(s.input, mailboxapi.SignInRequired)
	kittest.Check(t, s.signIn("office", "bob"))
	s.connect(s.input, mailboxapi.TestFailed)
	_, err = s.first.API.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "outgoing", Name: "office-smtp"})
	kittest.WantProblem(t, err, http.StatusNotFound, "office-smtp")
	kittest.Check(t, s.signIn("office", "ann"))
	s.connect(s.input, mailboxapi.Saved)
	s.connect(s.input, mailboxapi.Saved) // as after a lost response
	_, err = s.first.API.Call(t.Context(), mailboxapi.ConnectMailbox, wire.WithBody(wrong))
	kittest.WantProblem(t, err, http.StatusConflict, "already exists")
}

// revokeAndRenew lets a reply wait on one node until a user signs in on the other.
func (s *mailboxSite) revokeAndRenew() {
	t := s.t
	s.provider.RevokeGrants()
	kittest.Must(s.first.API.Call(t.Context(), alertapi.TestNotifier, wire.Name{Name: "ops"}))(t)
	kittest.Check(t, s.inbox.Append("INBOX", []byte("Subject: second\r\n\r\n2")))
	kittest.Must(s.next.API.Call(t.Context(), connectionapi.PingOp, connectionapi.PingInput{Kind: "outgoing", Name: "office-smtp"}))(t)
	nodetest.Eventually(t, func() error {
		health := kittest.Must(s.first.API.Call(t.Context(), statusapi.GetStatus, wire.None{}))(t).Health
		for _, f := range health.Findings {
			if f.Cause.Is(base.CauseConsentRevoked) && f.Cause.Params["security"] == "renamed" && f.Name == "office-smtp" {
				return nil
			}
		}
		return fmt.Errorf("the findings are %s, want a revoked sign-in", kittest.JSON(t, health.Findings))
	})
	s.awaitMail(2)
	kittest.Check(t, s.signIn("renamed", "ann"))
	s.awaitMail(3)
	kittest.WantText(t, string(s.relay.Received()[2].Raw), "Subject: second")
}

func (s *mailboxSite) wantRolesAndAudit() {
	t := s.t
	kittest.Must(s.first.API.Call(t.Context(), accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: "olga", Role: odb.Operator})))(t)
	token := kittest.Must(s.first.API.Call(t.Context(), accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: "olga", NoExpiry: true})))(t)
	operator := nodetest.NewClient(t, s.first.Control, s.first.CA, token.Secret)
	kittest.WantProblem(t, operator.ConsentWithBrowser(t.Context(), "renamed", nil), http.StatusForbidden, "developer")
	if consent, err := operator.Call(t.Context(), consentapi.ShowConsent, wire.Name{Name: "renamed"}); err != nil || !consent.Valid {
		t.Errorf("got %+v, %v; want a valid sign-in", consent, err)
	}
	var audit string
	testkit.Eventually(t, "the sign-in is audited", func() bool {
		audit = kittest.JSON(t, kittest.Must(s.first.API.Call(t.Context(), auditapi.ListAudit, auditapi.ListAuditInput{Action: "finishConsent"}))(t))
		return strings.Contains(audit, "security/renamed")
	})
	kittest.WantNoText(t, audit+s.log.String(), "s3cret", "code=")
}

func TestWarningsAboutMailProviders(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	plan := func(more string) string {
		text := `{kind: outgoing, name: box, spec: {type: imap, username: a, enabled: false, ` + more
		planned := kittest.Must(n.API.Call(t.Context(), projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Documents: []projectapi.Document{{Name: "a.yaml", Text: text}}})))(t)
		return strings.Join(planned.Warnings, "\n")
	}
	kittest.WantNoText(t, plan("host: outlook.office365.com}}"), "ping_every")
	const channel = "}}\n---\n{kind: channel, name: in, spec: {transport: imap, connection: box, service: signalbox.echo, imap: {after: delete}}}"
	kittest.WantText(t, plan("host: imap.gmail.com"+channel), "All Mail")
	kittest.WantNoText(t, plan("host: imap.example.com"+channel), "All Mail")
}
