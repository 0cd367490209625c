package smtp_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	netmail "net/mail"
	"slices"
	"strings"
	"testing"

	gomail "github.com/emersion/go-message/mail"
	gosmtp "github.com/emersion/go-smtp"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/mail"
	"signalbox.internal/node/internal/connector/mail/mailtest"
	"signalbox.internal/node/internal/connector/smtp"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

type object = map[string]any

func encode(t *testing.T, base, extra object) string {
	t.Helper()
	maps.Copy(base, extra)
	text, err := json.Marshal(base)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// untimedDial completes the TCP handshake even after a deadline, so that a short timeout always
// takes effect in the SMTP session.
type untimedDial struct{ smtp.Connector }

func (c untimedDial) Open(spec *odb.OutgoingSpec, h connector.Host) (connector.Link, error) {
	return c.Connector.Open(spec, untimedHost{h})
}

type untimedHost struct{ connector.Host }

func (h untimedHost) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	return h.Host.Dial(context.WithoutCancel(ctx), network, address)
}

type fixture struct {
	*connectortest.Box
	*mailtest.SMTP
	t    *testing.T
	call *service.Call
}

func newFixture(t *testing.T, server mailtest.SMTPOptions, settings object) *fixture {
	t.Helper()
	f := &fixture{connectortest.New(t, untimedDial{}), mailtest.NewSMTP(t, server), t, &service.Call{Blobs: service.NewBlobs(nil)}}
	t.Cleanup(f.call.Blobs.Close)
	maps.Copy(f.Vault, connectortest.Vault{"RIGHT": "pässword-1", "WRONG": "pässword-2", "oauth2:token": "pässword-0", "oauth2:token:next": "pässword-1"})
	f.Put(connectortest.Specs{"mail": encode(t, object{
		"type": "smtp", "host": "127.0.0.1", "port": f.Port, "allow": "127.0.0.1", "tls": object{"mode": "none"}, "smtp": object{"from": "Shop <shop@example.com>"},
	}, settings)})
	return f
}

func (f *fixture) try(args object) (string, *service.Error) {
	f.t.Helper()
	result, err := f.Operations()["mail.send"](context.Background(), f.call, []byte(encode(f.t, object{"connection": "mail", "to": "ada@example.org"}, args)))
	if err != nil {
		return "", service.AsError(err)
	}
	text, _ := json.Marshal(result)
	return string(text), nil
}

// send returns the mail as the server received it.
func (f *fixture) send(args object) (mailtest.Received, *mail.Message) {
	f.t.Helper()
	if _, err := f.try(args); err != nil {
		f.t.Fatal(err)
	}
	all := f.Received()
	last := all[len(all)-1]
	m, err := mail.Parse(last.Raw, "utf-8", 1<<20)
	if err != nil {
		f.t.Fatalf("%v:\n%s", err, last.Raw)
	}
	if bytes.ContainsFunc(last.Raw, func(r rune) bool { return r > 126 }) {
		f.t.Errorf("the mail is not 7-bit:\n%s", last.Raw)
	}
	return last, m
}

func (f *fixture) fails(args object, code, part, sent string) *service.Error {
	f.t.Helper()
	_, err := f.try(args)
	if err == nil {
		f.t.Fatalf("%.200v succeeded, want %q", args, part)
	}
	if err.Code != code || !strings.Contains(err.Message, part) || connectortest.Detail(err, "sent") != sent {
		f.t.Errorf("%v with %v, want %s with %q and sent=%s", err, err.Details, code, part, sent)
	}
	return err
}

func (f *fixture) blob(content []byte, mediaType string) service.Blob {
	f.t.Helper()
	b, err := f.call.Blobs.Attach(bytes.NewReader(content), int64(len(content)), mediaType, "", nil)
	if err != nil {
		f.t.Fatal(err)
	}
	return b
}

func TestSend(t *testing.T) {
	t.Parallel()
	f := newFixture(t, mailtest.SMTPOptions{}, nil)
	large := bytes.Repeat([]byte{0, 1, 254, 255, '.'}, 30_001)
	received, m := f.send(object{
		"to": []string{`"Müller, Jörg" <joerg@müller.example>`, "ada@example.org"}, "cc": "ada@example.org", "bcc": "hidden@example.org", "reply_to": "help@example.com",
		"subject": "Bestätigung 注文", "text": "Grüße\n.\nend ", "html": `<img src="cid:logo">`, "headers": object{"In-Reply-To": "<1@example.org>"},
		"attachments": []object{
			{"name": "Übersicht 1.bin", "blob": f.blob(large, "")},
			{"name": "logo.png", "base64": "iVBORw==", "content_id": "logo"},
			{"name": "a.csv", "blob": f.blob([]byte("\xe4"), "text/csv; charset=windows-1252")},
			{"name": "FV 1/2027.csv", "blob": f.blob([]byte("\xfa"), "text/csv; x; charset=koi8-r")},
			{"name": "notes", "text": "ä"},
			{"name": "empty.pdf", "base64": ""},
		},
	})
	got := fmt.Sprintf("%s %s %s\n%v %v %v %v\n%s|%q|%s|%s", received.Hello, received.From, received.To, m.From, m.To, m.CC, m.ReplyTo, m.Subject, m.Text, m.HTML, m.Headers["in-reply-to"])
	for _, a := range m.Attachments {
		got += fmt.Sprintf("\n%s|%s|%t|%d", a.Name, a.Blob.Type, a.Inline, a.Size)
	}
	want := `[127.0.0.1] shop@example.com [joerg@xn--mller-kva.example ada@example.org hidden@example.org]
{Shop shop@example.com} [{Müller, Jörg joerg@xn--mller-kva.example} { ada@example.org}] [{ ada@example.org}] [{ help@example.com}]
Bestätigung 注文|"Grüße\n.\nend "|<img src="cid:logo">|[<1@example.org>]
logo.png|image/png|true|4
Übersicht 1.bin|application/octet-stream|false|150005
a.csv|text/csv; charset=windows-1252|false|1
FV 1_2027.csv|text/csv; charset=koi8-r|false|1
notes|text/plain; charset=utf-8|false|2
empty.pdf|application/pdf|false|0`
	if got != want || !bytes.Equal(m.Attachments[1].Content, large) || bytes.Contains(received.Raw, []byte("hidden")) {
		t.Errorf("got\n%s\nwant\n%s\nand no hidden recipient in\n%.1500s", got, want, received.Raw)
	}
}

// Independent parsers read back whatever text a user supplies, and find no further header.
func TestRateLimit(t *testing.T) {
	t.Parallel()
	f := newFixture(t, mailtest.SMTPOptions{}, object{"rate_limit": object{"requests": 1, "per": "48h"}})
	f.send(nil)
	f.fails(nil, "outgoing_rate_limited", "rate limit", "false")
}

func TestTextStaysText(t *testing.T) {
	t.Parallel()
	f, r := newFixture(t, mailtest.SMTPOptions{}, nil), testkit.Rand(t)
	pieces := []string{"a", " ", "ü", "注", "\r\nBcc: spy@example.org", "=?utf-8?q?x?=", `"`, ",", ";", "<", "\x00", "😀", "(", strings.Repeat("w", 1000)}
	plain := func(text string) string {
		return strings.Join(strings.Fields(strings.NewReplacer("\x00", " ").Replace(text)), " ")
	}
	for range 60 {
		text := "x"
		for range r.IntN(6) {
			text += pieces[r.IntN(len(pieces))]
		}
		short := plain(strings.ReplaceAll(text, "wwwwwwwwww", ""))
		name := strings.ReplaceAll(short, "=?", "")
		received, _ := f.send(object{
			"subject": text, "text": text, "headers": object{"X-Note": text}, "attachments": []object{{"name": name, "text": ""}},
			"to": `"` + strings.ReplaceAll(name, `"`, `\"`) + `" <ada@example.org>`,
		})
		reader, err := gomail.CreateReader(bytes.NewReader(received.Raw))
		if err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		subject, _ := reader.Header.Subject()
		note, _ := reader.Header.Text("X-Note")
		to, _ := netmail.ParseAddressList(reader.Header.Get("To"))
		_, _ = reader.NextPart()
		part, err := reader.NextPart()
		if err != nil || len(to) != 1 {
			t.Fatalf("%q: %v:\n%s", text, err, received.Raw)
		}
		file, _ := part.Header.(*gomail.AttachmentHeader).Filename()
		if plain(subject) != plain(text) || plain(note) != plain(text) || to[0].Name != name || file != name || reader.Header.Has("Bcc") || len(received.To) != 1 {
			t.Errorf("%q arrived as\n%s", text, received.Raw)
		}
	}
}

func TestInvalidArguments(t *testing.T) {
	t.Parallel()
	f := newFixture(t, mailtest.SMTPOptions{}, nil)
	for want, args := range map[string]object{
		"at least one of":        {"to": nil},
		"to has":                 {"to": "a@example.org, b@example.org"},
		"cc has":                 {"cc": "a@example.org>\r\nRCPT TO:<b@example.org"},
		"from has":               {"from": "shop"},
		"at most 1000 addresses": {"bcc": slices.Repeat([]string{"a@example.org"}, 1000)},
		"cannot be set":          {"headers": object{"BCC": "a@example.org"}},
		"invalid name":           {"headers": object{"A\r\nB": "c"}},
		"message_id is":          {"message_id": "a@b>\r\nBcc: c@d"},
		"exactly one of":         {"attachments": []object{{"name": "a"}}},
		"name is required":       {"attachments": []object{{"name": "..", "text": ""}}},
		"not valid base64":       {"attachments": []object{{"name": "a", "base64": "?"}}},
		"type is":                {"attachments": []object{{"name": "a", "text": "", "type": "a/b\r\nBcc: c"}}},
		"requires an html":       {"attachments": []object{{"name": "a", "text": "", "content_id": "a"}}},
		"content_id is":          {"html": "x", "attachments": []object{{"name": "a", "text": "", "content_id": "a>\r\n"}}},
	} {
		f.fails(args, service.CodeArguments, want, "")
	}
	f.fails(object{"attachments": []object{{"name": "a", "blob": service.Blob{ID: "sbxblob_X"}}}}, service.CodeBlobNotFound, "does not exist", "")
	newFixture(t, mailtest.SMTPOptions{}, object{"smtp": object{}}).fails(nil, service.CodeArguments, "from is required", "")
	if n := len(f.Received()); n > 0 {
		t.Errorf("%d mails were sent", n)
	}
}

func TestMessageID(t *testing.T) {
	t.Parallel()
	f := newFixture(t, mailtest.SMTPOptions{}, nil)
	id := func(message *service.Message, content string) string {
		f.call.Message = message
		_, m := f.send(object{"attachments": []object{{"name": "a", "text": content}}})
		return m.MessageID
	}
	first := id(&service.Message{ID: "1", Attempt: 1}, "a")
	if retried := id(&service.Message{ID: "1", Attempt: 2}, "a"); retried != first || !strings.HasSuffix(first, "@example.com") {
		t.Errorf("the IDs of two attempts are %s and %s", first, retried)
	}
	others := []string{first, id(&service.Message{ID: "1"}, "b"), id(&service.Message{ID: "2"}, "a"), id(nil, "a"), id(nil, "a")}
	if slices.Sort(others); len(slices.Compact(slices.Clone(others))) != len(others) {
		t.Errorf("different mails share an ID: %s", others)
	}
	if result, err := f.try(object{"message_id": "<17@example.com>"}); result != `{"message_id":"17@example.com","rejected":[]}` {
		t.Errorf("%s, %v", result, err)
	}
}

func TestRejections(t *testing.T) {
	t.Parallel()
	f := newFixture(t, mailtest.SMTPOptions{}, nil)
	f.fails(object{"to": []string{"ada@example.org", "busy@example.org"}}, service.CodeOutgoing, "the recipient busy@example.org: 450", "false")
	err := f.fails(object{"to": "unknown@example.org"}, service.CodeOutgoing, "no such user", "false")
	if err := f.fails(object{"to": "jörg@example.org"}, service.CodeOutgoing, "does not offer SMTPUTF8", "false"); strings.Contains(fmt.Sprint(err.Details), "smtp_code") {
		t.Errorf("the details have a code that the server did not send: %v", err.Details)
	}
	if len(f.Received()) > 0 || connectortest.Detail(err, "smtp_code") != "550" || f.HealthOf("mail").State != outgoing.Up {
		t.Errorf("%d sent; details %v; health %+v", len(f.Received()), err.Details, f.HealthOf("mail"))
	}
	result, _ := f.try(object{"to": []string{"unknown@example.org", "ada@example.org"}})
	if !strings.Contains(result, `"rejected":[{"address":"unknown@example.org","code":550,`) || fmt.Sprint(f.Received()[0].To) != "[ada@example.org]" {
		t.Errorf("the result is %s", result)
	}
	f = newFixture(t, mailtest.SMTPOptions{Deliver: func(mailtest.Received) error { return &gosmtp.SMTPError{Code: 554, Message: "spam"} }}, nil)
	f.fails(nil, service.CodeOutgoing, "rejected the mail: 554", "false")
}

func TestSizeLimits(t *testing.T) {
	t.Parallel()
	file := func(size int) object {
		return object{"attachments": []object{{"name": "a", "base64": base64.StdEncoding.EncodeToString(make([]byte, size))}}}
	}
	f := newFixture(t, mailtest.SMTPOptions{MaxSize: 10_000}, object{"smtp": object{"from": "a@example.com", "max_message": "20KiB"}})
	f.fails(file(16_000), service.CodeTooLarge, "smtp.max_message of 20KiB", "false")
	f.fails(file(8000), service.CodeTooLarge, "the server's limit of 10000 bytes", "false")
	f.send(file(6000))
}

type failingReader struct{ reads int }

func (r *failingReader) ReadAt(p []byte, _ int64) (int, error) {
	if r.reads++; r.reads > 1 {
		return 0, errors.New("the file is gone")
	}
	return len(p), nil
}

func TestUnreadableAttachmentSendsNothing(t *testing.T) {
	t.Parallel()
	f := newFixture(t, mailtest.SMTPOptions{}, nil)
	blob, err := f.call.Blobs.Attach(&failingReader{}, 100, "", "", nil)
	if err != nil {
		t.Fatal(err)
	}
	f.fails(object{"attachments": []object{{"name": "a", "blob": blob}}}, service.CodeBlobRead, "cannot read", "")
	if f.send(nil); len(f.Received()) != 1 {
		t.Error("the server accepted an incomplete mail")
	}
}

func TestSilenceAfterTheFinalDot(t *testing.T) {
	t.Parallel()
	f := newFixture(t, mailtest.SMTPOptions{Deliver: func(mailtest.Received) error { <-t.Context().Done(); return nil }}, object{
		"smtp": object{"from": "a@example.com", "confirm_timeout": "2s"},
	})
	err := f.fails(nil, service.CodeOutgoing, "may have been sent", "true")
	if id := connectortest.Detail(err, "message_id"); len(f.Received()) != 1 || !bytes.Contains(f.Received()[0].Raw, []byte("<"+id+">")) {
		t.Errorf("the server did not receive %q exactly once", id)
	}
}

func TestConnecting(t *testing.T) {
	t.Parallel()
	cert := testkit.Issue(t, nil, testkit.Wanted{Subject: "mail", Hosts: []string{"127.0.0.1"}})
	secure := &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{cert.Leaf.Raw}, PrivateKey: cert.Key}}}
	type options = mailtest.SMTPOptions
	right, wrong := object{"ref": "env:RIGHT"}, object{"ref": "env:WRONG"}
	start, required := object{"mode": "starttls", "ca": cert.Cert}, object{"ca": cert.Cert}
	plain, login, token := []string{"PLAIN"}, []string{"LOGIN"}, []string{"PLAIN", "XOAUTH2"}
	for name, c := range map[string]struct {
		server   options
		settings object
		want     string
	}{
		"plain over TLS":      {options{TLS: secure, Implicit: true, Mechanisms: plain}, object{"tls": required, "password": right}, ""},
		"login over STARTTLS": {options{TLS: secure, Mechanisms: login}, object{"tls": start, "password": right}, ""},
		"renewed token":       {options{TLS: secure, Mechanisms: token}, object{"tls": start, "security": "token"}, ""},
		"rejected token":      {options{Mechanisms: token, User: "other"}, object{"security": "token"}, "login failed: the server responded with 535"},
		"wrong plain":         {options{Mechanisms: plain}, object{"password": wrong}, "login failed: the server responded with 535"},
		"wrong login":         {options{Mechanisms: login}, object{"password": wrong}, "check username and password"},
		"other mechanism":     {options{Mechanisms: plain}, object{"password": right, "smtp": object{"from": "a@b.example", "auth": "login"}}, "does not offer LOGIN"},
		"login needs TLS":     {options{TLS: secure, Mechanisms: plain}, object{"password": right}, "may require TLS"},
		"no STARTTLS":         {options{Mechanisms: plain}, object{"tls": start, "password": right}, "TLS failed"},
		"unknown CA":          {options{TLS: secure}, object{"tls": object{"mode": "starttls"}}, "check tls.ca"},
		"no implicit TLS":     {options{}, object{"tls": required}, "TLS failed"},
		"silent":              {options{TLS: secure, Implicit: true}, object{"timeout": "200ms"}, "did not respond in time; check the port and tls.mode"},
		"closed port":         {options{}, object{"port": testkit.Port(t)}, "TCP failed"},
		"not allowed":         {options{}, object{"allow": []string{}}, "TCP failed"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.settings["username"], c.server.User, c.server.Secret = "shop", c.server.User+"shop", "pässword-1"
			f := newFixture(t, c.server, c.settings)
			health, _ := f.Ping(t.Context(), "mail")
			if c.want == "" {
				if received, _ := f.send(nil); !received.Secure || health.State != outgoing.Up {
					t.Errorf("encrypted: %t; health: %+v", received.Secure, health)
				}
				return
			}
			err := f.fails(nil, service.CodeOutgoing, c.want, "false")
			if all := err.Error() + health.LastError + f.Log.String(); !strings.Contains(health.LastError, c.want) || strings.Contains(all, "pässword") {
				t.Errorf("want %q and no secret in %s", c.want, all)
			}
		})
	}
}
