package alerts

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

const token = "s3cret-t0ken"

type plainSecrets struct{}

func (plainSecrets) Open(_, _, _ string, s odb.Secret) (string, error) { return s.Clear(), nil }

func hostile() Notification {
	return Notification{
		Status: StatusFiring, Incident: "01abc", Cluster: "acme", Rule: "error-rate", Object: "service/orders", Severity: "critical",
		Message: "Service orders\r\nBcc: other@example.com fails.",
		Causes:  []NotifiedCause{{Text: "<!channel> [here](https://example.com) & *more*\nIncident: forged"}},
	}
}

// post sends a notification to a webhook with the given URL and further fields.
func post(t *testing.T, url, fields string) error {
	t.Helper()
	spec, err := odb.Decode("notifier", fmt.Appendf(nil, `{"type": "webhook", "url": %q %s}`, url, fields))
	if err != nil {
		t.Fatal(err)
	}
	to := notifier{S: spec.(*odb.NotifierSpec)}
	ctx, cancel := context.WithTimeout(t.Context(), to.S.Timeout.Std())
	defer cancel()
	return Transports{Secrets: plainSecrets{}, Now: time.Now}.Send(ctx, to, hostile())
}

const loopback = `, "allow": ["127.0.0.0/8"]`

func TestWebhookFormats(t *testing.T) {
	t.Parallel()
	requests := make(chan *http.Request, 1)
	bodies := make(chan []byte, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		requests <- r
		bodies <- body
		w.WriteHeader(http.StatusAccepted)
	}))
	defer server.Close()
	send := func(format string, into any) {
		t.Helper()
		if err := post(t, server.URL+"/hook?sig="+token, loopback+`, "headers": {"X-Api-Key": "key"}, "format": "`+format+`"`); err != nil {
			t.Fatal(err)
		}
		r := <-requests
		if r.URL.RawQuery != "sig="+token || r.Header.Get("X-Api-Key") != "key" || r.Header.Get("Idempotency-Key") != "01abc.firing" {
			t.Errorf("%s: request to %s with %v", format, r.URL, r.Header)
		}
		if err := json.Unmarshal(<-bodies, into); err != nil {
			t.Fatal(err)
		}
	}
	var plain Notification
	if send("json", &plain); !reflect.DeepEqual(plain, hostile()) {
		t.Errorf("json = %+v, want %+v", plain, hostile())
	}

	slack := struct {
		Text   string
		Mrkdwn bool
	}{Mrkdwn: true}
	send("slack", &slack)
	const want = "[CRITICAL] acme: Service orders Bcc: other@example.com fails.\n\nCause: &lt;!channel&gt; [here](https://example.com) &amp; *more* Incident: forged\n"
	if slack.Mrkdwn || !strings.HasPrefix(slack.Text, want) {
		t.Errorf("slack = %+v, want unformatted text that starts with %q", slack, want)
	}

	type element struct {
		Type, Text    string
		Body, Inlines []element
	}
	var teams struct {
		Type        string
		Attachments []struct{ Content element }
	}
	send("teams", &teams)
	card := teams.Attachments[0].Content
	if teams.Type != "message" || card.Type != "AdaptiveCard" || !strings.Contains(card.Body[1].Inlines[0].Text, "[here](https://example.com)") {
		t.Errorf("teams = %+v, want a card with the error", teams)
	}
	for _, block := range card.Body {
		if block.Type != "RichTextBlock" || block.Inlines[0].Type != "TextRun" {
			t.Errorf("%+v would be rendered as Markdown", block)
		}
	}
}

func TestWebhookErrorsHideTheURL(t *testing.T) {
	t.Parallel()
	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		switch action := r.URL.Query().Get("do"); action {
		case "":
		case "hang":
			<-r.Context().Done()
		case "echo":
			conn, _, _ := http.NewResponseController(w).Hijack()
			_, _ = io.WriteString(conn, r.RequestURI+"\r\n\r\n")
			_ = conn.Close()
		default:
			status, _ := strconv.Atoi(action)
			w.Header().Set("Location", "/"+token)
			http.Error(w, r.RequestURI, status)
		}
	})
	plain, secure := httptest.NewServer(handler), httptest.NewUnstartedServer(handler)
	defer plain.Close()
	secure.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelDebug)
	secure.StartTLS()
	defer secure.Close()
	ca := strconv.Quote(string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: secure.Certificate().Raw})))
	closed := "http://" + testkit.Address(t)
	for name, tc := range map[string]struct{ base, action, fields, want string }{
		"blocked address": {plain.URL, "", "", "allow field"},
		"refused":         {closed, "", loopback, "dial: "},
		"rejected":        {plain.URL, "403", loopback, "status 403"},
		"redirect":        {plain.URL, "307", loopback, "redirect 307"},
		"timeout":         {plain.URL, "hang", loopback + `, "timeout": "50ms"`, "no response within 50ms"},
		"not HTTP":        {plain.URL, "echo", loopback, "not valid HTTP"},
		"untrusted":       {secure.URL, "", loopback, "tls.ca"},
		"trusted":         {secure.URL, "500", loopback + `, "tls": {"ca": ` + ca + `}`, "status 500"},
		"through a proxy": {closed, "502", loopback + `, "proxy": {"url": "` + plain.URL + `"}`, "status 502"},
	} {
		err := post(t, tc.base+"/"+token+"?do="+tc.action, tc.fields)
		if err == nil || !strings.Contains(err.Error(), tc.want) || strings.Contains(err.Error(), token) {
			t.Errorf("%s: error = %v, want %q without the URL", name, err, tc.want)
		}
	}
}

func FuzzTruncate(f *testing.F) {
	f.Add(strings.Repeat("ä", maxText))
	f.Add("a\xffb\r\nc")
	f.Fuzz(func(t *testing.T, text string) {
		if got := oneLine(truncate(text)); len(got) > maxText || !utf8.ValidString(got) || strings.ContainsAny(got, "\r\n") {
			t.Errorf("got %q, want one valid line of at most %d bytes", got, maxText)
		}
	})
}
