package smtp_test

import (
	"fmt"
	"net"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/mail/mailtest"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/service"
	"signalbox.internal/odb/backoff"
)

func TestOnlySilenceTimesOut(t *testing.T) {
	t.Parallel()
	late := func(mailtest.Received) error {
		backoff.Sleep(t.Context(), 1500*time.Millisecond)
		return nil
	}
	silent := func(mailtest.Received) error {
		<-t.Context().Done()
		return nil
	}
	for name, c := range map[string]struct {
		server        mailtest.SMTPOptions
		confirm, want string
	}{
		"late confirmation": {mailtest.SMTPOptions{Deliver: late}, "10m", ""},
		"0s is the default": {mailtest.SMTPOptions{Deliver: late}, "0s", ""},
		"slow upload":       {mailtest.SMTPOptions{Rate: 500_000}, "10m", ""},
		"no confirmation":   {mailtest.SMTPOptions{Deliver: silent}, "1s", "may have been sent"},
		"stalled upload":    {mailtest.SMTPOptions{Rate: 1000}, "1s", "was not sent: the server did not respond in time"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, c.server, object{"timeout": "1s", "smtp": object{"from": "a@example.com", "confirm_timeout": c.confirm}})
			_, err := f.try(object{"attachments": []object{{"name": "a", "blob": f.blob(make([]byte, 800_000), "")}}})
			if c.want == "" && (err != nil || len(f.Received()) != 1) || c.want != "" && (err == nil || !strings.Contains(err.Message, c.want)) {
				t.Errorf("got %v and %d mails, want %q", err, len(f.Received()), c.want)
			}
		})
	}
}

func TestRepliesAreAttributed(t *testing.T) {
	t.Parallel()
	const quota, sessions, sender, account = base.CauseMailQuota, base.CauseMailSessions, base.CauseMailSender, base.CauseMailAccount
	for _, c := range []struct {
		command    string
		code       int
		text, want string
	}{
		{"DATA", 550, "5.4.5 Daily user sending limit exceeded", quota},
		{"DATA", 554, "5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException", quota},
		{"DATA", 454, "Throttling failure: Maximum sending rate exceeded", quota},
		{"RCPT", 550, "5.4.5 Daily user sending limit exceeded", quota},
		{"RCPT", 450, "4.7.1 <ada@example.org>: Recipient address rejected: Policy Rejection- Quota Exceeded.", quota},
		{"RCPT", 452, "4.5.3 Too many recipients", quota},
		{"MAIL", 421, "4.4.2 Message submission rate for this client has exceeded the configured limit", quota},
		{"DATA", 432, "4.3.2 Concurrent connections limit exceeded", sessions},
		{"MAIL", 550, "5.7.1 Not permitted", sender},
		{"RCPT", 553, "5.7.1 <shop@example.com>: Sender address rejected: not owned by user", sender},
		{"DATA", 554, "5.2.252 SendAsDenied", sender},
		{"MAIL", 530, "5.7.0 Log in first", account},
		{"RCPT", 554, "5.7.1 Relay access denied", account},
		{"RCPT", 550, "5.7.64 TenantAttribution", account},
		{"RCPT", 450, "4.2.1 Peak SMTP relay limit exceeded for customer", quota},
		{"RCPT", 554, "5.2.2 Submission quota exceeded", quota},
		{"RCPT", 451, "4.7.650 Access denied, please try again later", quota},
		{"RCPT", 550, "5.7.606 Access denied, banned sending IP [192.0.2.1]", account},
		{"RCPT", 550, "5.7.649 Access denied", account},
		{"RCPT", 550, "5.7.511 Access denied, banned sender[192.0.2.1]", account},
		{"RCPT", 554, "5.7.1 Service unavailable; Client host [192.0.2.1] blocked using list.example", account},
		{"RCPT", 550, "5.7.1 Invalid credentials for relay [192.0.2.1]", account},
		{"DATA", 550, "5.7.1 The IP is not authorized to 5.7.1 send email directly to our servers", account},
		{"DATA", 550, "5.7.26 The sender is unauthenticated", sender},
		{"RCPT", 450, "4.2.1 The recipient has exceeded message rate limit", ""},
		{"RCPT", 550, "5.2.121 Recipient's per hour message receive limit from specific sender exceeded", ""},
		{"RCPT", 550, "5.4.1 Recipient address rejected: Access denied", ""},
		{"RCPT", 550, "5.7.505 Access denied, banned recipient", ""},
		{"RCPT", 550, "5.7.513 Client host [192.0.2.1] blocked by example.org using Customer Block list", ""},
		{"RCPT", 550, "5.7.703 Blocked by the Tenant Allow Block List", ""},
		{"RCPT", 550, "5.1.1 No such user", ""},
		{"RCPT", 550, "<throttle@example.org> is unknown", ""},
		{"RCPT", 552, "5.2.2 Mail quota exceeded", ""},
		{"RCPT", 550, "The account is disabled", ""},
		{"DATA", 552, "5.3.4 Message size exceeds the limit", ""},
		{"DATA", 554, "5.7.1 Looks like spam", ""},
	} {
		reply, server := mailtest.Reply(c.code, c.text), mailtest.SMTPOptions{}
		switch c.command {
		case "MAIL":
			server.Sender = func(string) error { return reply }
		case "RCPT":
			server.Recipient = func(string) error { return reply }
		default:
			server.Screen = func(mailtest.Received) error { return reply }
		}
		f := newFixture(t, server, nil)
		err := f.fails(nil, service.CodeOutgoing, c.text, "false")
		health, _ := f.Ping(t.Context(), "mail")
		switch isAccount := connectortest.Detail(err, "account") == "true"; {
		case isAccount != (c.want != ""), isAccount && !err.Diagnosis.Is(c.want):
			t.Errorf("%s: %q has the cause %v, want %q", c.command, c.text, err.Diagnosis, c.want)
		case isAccount && c.want != sessions && (health.State != outgoing.Down || !health.Cause.Is(c.want)):
			t.Errorf("after %q, a health check reports %+v", c.text, health)
		}
	}
}

// Without a connector, Exchange Online accepts its own recipients and rejects the others.
func TestDeniedRelayRejectsOnlyItsRecipient(t *testing.T) {
	t.Parallel()
	f := newFixture(t, mailtest.SMTPOptions{Recipient: func(to string) error {
		if strings.Contains(to, "example.net") {
			return mailtest.Reply(550, "5.7.64 TenantAttribution; Relay Access Denied")
		}
		return nil
	}}, nil)
	result, err := f.try(object{"to": []string{"bob@example.net", "ada@example.org"}})
	if err != nil || len(f.Received()) != 1 || !strings.Contains(result, "bob@example.net") {
		t.Errorf("got %s, %v and %d mails, want one mail and the rejection of bob@example.net", result, err, len(f.Received()))
	}
}

func TestAcceptedMailEndsTheHold(t *testing.T) {
	t.Parallel()
	var tries atomic.Int64
	f := newFixture(t, mailtest.SMTPOptions{Screen: func(mailtest.Received) error {
		if tries.Add(1) == 1 {
			return mailtest.Reply(550, "5.4.5 Daily user sending limit exceeded")
		}
		return nil
	}}, nil)
	f.fails(nil, service.CodeOutgoing, "5.4.5", "false")
	f.send(nil) // a caller that waits is not held
	if health, _ := f.Ping(t.Context(), "mail"); health.State != outgoing.Up || !f.HealthOf("mail").ThrottledUntil.IsZero() {
		t.Errorf("got %+v, want a connection that is up", health)
	}
}

func TestSessionLimitInGreeting(t *testing.T) {
	t.Parallel()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	serving.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			_, _ = conn.Write([]byte("421 Too many concurrent SMTP connections\r\n"))
			_ = conn.Close()
		}
	})
	t.Cleanup(func() {
		_ = listener.Close()
		serving.Wait()
	})
	f := newFixture(t, mailtest.SMTPOptions{}, object{"port": netip.MustParseAddrPort(listener.Addr().String()).Port()})
	if health, _ := f.Ping(t.Context(), "mail"); health.State != outgoing.Down || !health.Cause.Is(base.CauseMailSessions) {
		t.Errorf("got %+v, want the session limit as the cause", health)
	}
	if failed := f.fails(nil, service.CodeOutgoing, "421 Too many", "false"); !failed.Diagnosis.Is(base.CauseMailSessions) {
		t.Errorf("the mail has the cause %v", failed.Diagnosis)
	}
}

func TestOwnSenderConcernsOnlyItsMail(t *testing.T) {
	t.Parallel()
	f := newFixture(t, mailtest.SMTPOptions{Sender: func(string) error { return mailtest.Reply(550, "5.7.1 Not permitted") }}, nil)
	f.fails(object{"from": "other@example.com"}, service.CodeOutgoing, "the sender other@example.com", "false")
	if health := f.HealthOf("mail"); health.State != outgoing.Up || !health.ThrottledUntil.IsZero() {
		t.Errorf("got %+v, want a connection that is up", health)
	}
}

func TestRecipientsAreSplit(t *testing.T) {
	t.Parallel()
	f := newFixture(t, mailtest.SMTPOptions{MaxRecipients: 100}, nil)
	to := []string{"unknown@example.org"}
	for i := range 121 {
		to = append(to, fmt.Sprintf("r%d@example.org", i))
	}
	result, err := f.try(object{"to": append(to, "unknown2@example.org")})
	got := f.Received()
	if err != nil || len(got) != 2 || fmt.Sprint(append(got[0].To, got[1].To...)) != fmt.Sprint(to[1:]) || strings.Count(result, `"code":550`) != 2 {
		t.Fatalf("got %s, %v and %d transactions", result, err, len(got))
	}
	failed := f.fails(object{"to": append(to, "busy@example.org")}, service.CodeOutgoing, "already accepted it for 100 recipients", "true")
	if connectortest.Detail(failed, "accepted") != "100" {
		t.Errorf("the details are %v", failed.Details)
	}
}

func TestHealthCheckOpensNoFourthSession(t *testing.T) {
	t.Parallel()
	release := make(chan struct{})
	f := newFixture(t, mailtest.SMTPOptions{Deliver: func(mailtest.Received) error {
		<-release
		return nil
	}}, object{"ping_every": "0s"})
	done := make(chan *service.Error)
	for range 3 {
		go func() {
			_, err := f.try(nil)
			done <- err
		}()
	}
	testkit.Eventually(t, "three mails wait for their confirmation", func() bool { return len(f.Received()) == 3 })
	before := f.Sessions()
	if health, err := f.Ping(t.Context(), "mail"); err != nil || f.Sessions() != before {
		t.Errorf("got %+v, %v and %d further sessions", health, err, f.Sessions()-before)
	}
	close(release)
	for range 3 {
		if err := <-done; err != nil {
			t.Error(err)
		}
	}
}
