package http_test

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/service"
)

func (b *box) wantOutcome(args string, parts ...string) {
	b.T.Helper()
	got := b.outcome(args)
	for _, part := range parts {
		if !strings.Contains(got, part) {
			b.T.Errorf("{%s}: got %s, want %s", args, got, part)
		}
	}
}

func portal(w http.ResponseWriter, r *http.Request) {
	if status, err := strconv.Atoi(r.URL.Path[1:]); err == nil {
		http.SetCookie(w, &http.Cookie{Name: "session", Value: "s1"})
		http.Redirect(w, r, "/home", status)
		return
	}
	fmt.Fprintf(w, "%s [%s]", r.Method, r.Header.Get("Cookie"))
}

func TestCookies(t *testing.T) {
	t.Parallel()
	url := connectortest.Peer(t, portal).URL
	b := httpBox(t, url, `,"follow_redirects":true`)
	b.wantOutcome(`,"path":"/302","text":"login"`, "GET [session=s1]", `"set-cookie":"session=s1"`, `"redirects":[{"status":302,"location":"/home","method":"GET"}]`)
	b.wantOutcome("", "GET []")

	b = httpBox(t, url, `,"cookies":true`)
	b.wantOutcome(`,"path":"/302"`, `"status":302`)
	b.wantOutcome("", "GET [session=s1]")
	b.wantOutcome(`,"headers":{"cookie":"own=1"}`, "GET [own=1]")
}

func TestQueryOrder(t *testing.T) {
	t.Parallel()
	url := connectortest.Peer(t, func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, strings.ReplaceAll(r.URL.RawQuery, "&", " "))
	}).URL
	httpBox(t, url+"?z&y=1", `,"query":{"b":"1","d":"1"}`).wantOutcome(`,"query":{"c":[2,1],"a":1}`, `"z y=1 a=1 b=1 c=2 c=1 d=1"`)
}

func TestRedirectsRevealNoCredential(t *testing.T) {
	t.Parallel()
	other := connectortest.Peer(t, func(_ http.ResponseWriter, r *http.Request) { t.Errorf("another origin received %v", r.Header) }).URL
	b := newBox(t)
	b.Vault["KEY"] = "key-1234"
	url := connectortest.Peer(t, func(w http.ResponseWriter, r *http.Request) {
		http.SetCookie(w, &http.Cookie{Name: "session", Value: "s1"})
		switch r.URL.Path {
		case "/items":
			http.Redirect(w, r, "/items/?"+r.URL.RawQuery, http.StatusMovedPermanently)
		case "/away":
			http.Redirect(w, r, other, http.StatusTemporaryRedirect)
		case "/":
			http.Redirect(w, r, "/login;jsessionid=s1", http.StatusFound)
		}
	}).URL
	b.Put(connectortest.Specs{"crm": connectortest.HTTPSpec(url, `,"follow_redirects":true,"cookies":true,"query":{"api_key":{"ref":"env:KEY"}}`)})
	b.wantOutcome(`,"path":"/items"`, `"location":"/items/?api_key=•••"`)
	b.wantOutcome(`,"path":"/away","method":"POST"`, `{"status":307`)
	b.wantOutcome(`,"path":"`+other+`"`, "not below the connection's URL")
	b.Refused("soap.call", `{"connection":"crm","xml":"<a/>"}`, service.CodeOutgoing, `it redirects to "/login",`)
}

func TestRedirectsDropNoRequest(t *testing.T) {
	t.Parallel()
	b := httpBox(t, connectortest.Peer(t, portal).URL+"/{status}", `,"follow_redirects":true`)
	for request, want := range map[string]string{
		"GET 301": "GET [", "POST 301": `{"status":301`, "PUT 302": `{"status":302`, "DELETE 301": `{"status":301`, "PUT 303": "GET [", "PUT 308": "PUT [",
	} {
		method, status, _ := strings.Cut(request, " ")
		b.wantOutcome(`,"method":"`+method+`","params":{"status":`+status+`}`, want)
	}
	b = httpBox(t, connectortest.Peer(t, portal).URL+"/302", `,"follow_redirects":true`)
	b.Refused("soap.call", `{"connection":"crm","xml":"<a/>"}`, service.CodeOutgoing, `it redirects to "/home"`)
}

func TestThrottling(t *testing.T) {
	t.Parallel()
	var requests atomic.Int32
	url := connectortest.Peer(t, func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1) == 1 || r.URL.Path == "/always" {
			w.Header().Set("Retry-After", r.URL.Query().Get("wait"))
			w.WriteHeader(http.StatusTooManyRequests)
		}
	}).URL
	const (
		noWait  = `,"wait_throttled":false`
		enabled = noWait + `,"retry_throttled":true`
	)
	for name, tc := range map[string]struct {
		settings, args string
		status         string
		requests       int32
		wait           time.Duration
	}{
		"by default":          {"", `,"path":"?wait=0.3","json":1`, "200", 2, 300 * time.Millisecond},
		"neither setting":     {noWait, "", "429", 1, 0},
		"POST":                {enabled, `,"path":"?wait=0.3","json":1`, "200", 2, 300 * time.Millisecond},
		"retry: false":        {enabled, `,"retry":false`, "429", 1, 0},
		"beyond the deadline": {enabled, `,"path":"?wait=7200","timeout_ms":3600000`, "429", 1, 0},
		"always":              {enabled, `,"path":"/always"`, "429", 3, 0},
	} {
		requests.Store(0)
		start := time.Now()
		httpBox(t, url, tc.settings).wantOutcome(tc.args, `{"status":`+tc.status)
		if n, took := requests.Load(), time.Since(start); n != tc.requests || took < tc.wait {
			t.Errorf("%s: %d requests in %s, want %d in at least %s", name, n, took, tc.requests, tc.wait)
		}
	}
}

func TestForbiddenRenewsOnlyAnInvalidToken(t *testing.T) {
	t.Parallel()
	var requests atomic.Int32
	url := connectortest.Peer(t, func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1)%2 == 1 {
			w.Header().Set("WWW-Authenticate", `Bearer realm="api", error="`+r.URL.Path[1:]+`"`)
			w.WriteHeader(http.StatusForbidden)
		}
	}).URL
	b := newBox(t)
	b.Vault["oauth2:sso"], b.Vault["oauth2:sso:next"] = "old", "new"
	b.Put(connectortest.Specs{
		"crm":          connectortest.HTTPSpec(url, `,"security":"sso"`),
		"security/sso": `{"type":"oauth2","token_url":"` + url + `","client_id":"c","client_secret":{"ref":"env:S"}}`,
	})
	b.wantOutcome(`,"path":"/invalid_token","json":1`, `"status":200`)
	b.wantOutcome(`,"path":"/insufficient_scope"`, `"status":403`)
}

func TestImperfectSOAPResponses(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		status     int
		body, want string
	}{
		"headers":            {200, `<r>a</r>`, `"set-cookie":"a=1\nb=2"`},
		"Latin-1":            {200, "<r>K\xf6ln é</r>", `"r":"Köln é"`},
		"warning":            {200, "<r>\xf6</r>", `"warnings":["the response contains bytes`},
		"control characters": {200, "<r>&#x1B;&#2;\x00&#10;&#65;<![CDATA[&#x1B;\x1b]]></r>", `"r":"␛␂␀\nA\u0026#x1B;␛"`},
		"unqualified fault":  {200, `<Fault><faultcode>Server</faultcode><faultstring>no stock</faultstring></Fault>`, "SOAP fault Server: no stock"},
		"fault with text":    {500, `<Fault>no stock</Fault>`, ": no stock"},
		"data named Fault":   {200, `<Fault><Code>7</Code></Fault>`, `"Fault":{"Code":"7"}`},
		"malformed":          {200, `<r>`, "invalid XML"},
	} {
		server := connectortest.Peer(t, func(w http.ResponseWriter, _ *http.Request) {
			w.Header()["Set-Cookie"] = []string{"a=1", "b=2"}
			w.Header().Set("Content-Type", "text/xml; charset=utf-8")
			w.WriteHeader(tc.status)
			fmt.Fprint(w, `<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Body>`+tc.body+`</s:Body></s:Envelope>`)
		})
		got, err := httpBox(t, server.URL, "").Do(t.Context(), "soap.call", `{"connection":"crm","xml":"<a/>"}`)
		if err != nil {
			got = err.Message
		}
		if !strings.Contains(got, tc.want) || strings.Contains(got, "check that the URL") {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
	}
}
