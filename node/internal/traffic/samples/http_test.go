package samples_test

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/content"
	"signalbox.internal/odb"
)

const (
	retains = `"messages":{"samples":3},`
	route   = retains + `"method":"POST","path":"/orders/{id}"`

	envelope = `<e:Envelope xmlns:e="http://schemas.xmlsoap.org/soap/envelope/"><e:Header>%s</e:Header><e:Body><Order><n>1</n></Order></e:Body></e:Envelope>`
	token    = `<s:Security xmlns:s="http://docs.oasis-open.org/wss/2004/01/oasis-200401-wss-wssecurity-secext-1.0.xsd">` +
		`<s:UsernameToken><s:Username>ann</s:Username><s:Password>s3cret</s:Password></s:UsernameToken></s:Security>`
	form = "--b\r\nContent-Disposition: form-data; name=\"n\"\r\n\r\n1\r\n--b\r\nContent-Disposition: form-data; name=\"f\"; filename=\"a.txt\"\r\n\r\nhello\r\n--b--\r\n"
)

// post sends a request; headers are pairs of name and value.
func (r *rig) post(wantStatus int, target, body string, headers ...string) {
	r.t.Helper()
	request, response := httptest.NewRequestWithContext(r.t.Context(), http.MethodPost, target, strings.NewReader(body)), httptest.NewRecorder()
	request.Header.Set("X-Correlation-Id", "cid-1")
	for pair := range slices.Chunk(headers, 2) {
		request.Header.Set(pair[0], pair[1])
	}
	if r.channels.ServeHTTP(response, request); response.Code != wantStatus {
		r.t.Fatalf("got %d %s, want %d", response.Code, response.Body, wantStatus)
	}
}

func compressed(text string) string {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	must(w.Write([]byte(text)))
	_ = w.Close()
	return out.String()
}

func TestReplayRepeatsRequest(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		settings, body string
		headers        []string
	}{
		"JSON":      {`,"security":["partner"]`, `{"n":1.10}`, []string{"Content-Type", "application/json", "Idempotency-Key", "k", "X-Tenant", "7"}},
		"no body":   {``, ``, nil},
		"CSV":       {`,"body":"csv","params":"separate"`, "n\n\xe4\n", []string{"Content-Type", "text/csv; charset=latin1"}},
		"gzip":      {``, compressed(`<a><n>1</n></a>`), []string{"Content-Type", "text/xml", "Content-Encoding", "gzip"}},
		"blob":      {`,"body":"blob"`, "\x00\x01", []string{"Content-Disposition", `attachment; filename="a.bin"`}},
		"multipart": {`,"multipart":true`, form, []string{"Content-Type", "multipart/form-data; boundary=b"}},
		"SOAP":      {`,"body":"soap"`, fmt.Sprintf(envelope, "<Tenant>7</Tenant>"), []string{"Content-Type", "text/xml; charset=utf-8", "SOAPAction", "order"}},
		"SOAP token": {
			`,"body":"soap","security":["partner"],"soap":{"username_token":"text"}`,
			fmt.Sprintf(envelope, token),
			[]string{"Content-Type", "text/xml; charset=utf-8"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t, "a", t.TempDir(), route+c.settings)
			r.post(200, "/orders/a%2Fb?z=1&a=%C3%A4&z=2", c.body, c.headers...)
			sample := r.list(1)[0]
			for range 2 {
				if got, want := r.replay(sample, route+c.settings), r.received(); !slices.Equal(got, want) {
					t.Errorf("got  %s\nwant %s", got, want)
				}
			}
			r.list(1)
			if got := r.replay(sample, route+`,"body":"text"`); strings.Contains(got[0], "s3cret") {
				t.Errorf("the sample has the password: %s", got)
			}
		})
	}
}

func TestReplayUsesGivenChannel(t *testing.T) {
	t.Parallel()
	r := newRig(t, "a", t.TempDir(), route)
	r.post(200, "/orders/7", `<a xmlns:x="urn:x"><x:n>1</x:n></a>`, "Content-Type", "text/xml")
	for spec, want := range map[string]string{
		route + `,"xml":{"strip":true}`:                      `"n":"1"`,
		retains + `"method":"POST","path":"/orders/{order}"`: `"Params":{"order":"7"}`,
		retains + `"method":"POST","path":"/v2/{id}"`:        "the request does not match POST /v2/{id}",
		retains + `"method":"PUT","path":"/orders/{id}"`:     "does not match PUT",
		route + `,"body":"json"`:                             "unsupported content type",
		route + `,"max_body":"10B"`:                          "larger than the 10 bytes",
		route + `,"async":true`:                              `"cid-1","orders"`,
		`"transport":"file","connection":"inbox"`:            "not rehearsed: setting",
	} {
		if got := r.replay(r.list(1)[0], spec); len(got) != 1 || !strings.Contains(got[0], want) {
			t.Errorf("%s: got %s, want %s", spec, got, want)
		}
	}
}

func TestOnlySuccessfulRequestsAreRetained(t *testing.T) {
	t.Parallel()
	r := newRig(t, "a", t.TempDir(), `"method":"POST","path":"/orders/{id}"`)
	r.post(200, "/orders/1", `1`)
	r.wantReason("samples_off")
	r.apply(route)
	r.post(500, "/orders/1", `"fail"`)
	r.post(400, "/orders/1", `{`)
	r.wantReason("no_samples")

	r.apply(route + `,"async":true`)
	r.post(202, "/orders/1", `2`, "Idempotency-Key", "k")
	r.post(202, "/orders/1", `2`, "Idempotency-Key", "k")
	r.list(1)

	r.apply(route + `,"body":"blob"`)
	r.post(200, "/orders/1", strings.Repeat("x", 65<<10))
	if got := r.replay(r.list(2)[0], route); got[0] != "not rehearsed: too_large" {
		t.Errorf("a large upload: got %s", got)
	}
	if _, _, err := r.List(t.Context(), "orders", true, content.Permission{}); odb.KindOf(err) != odb.Denied {
		t.Errorf("without the permission: got %v", err)
	}
	r.apply(`"messages":{"samples":3,"content":"none"},"path":"/orders"`)
	r.wantReason("no_content")
}
