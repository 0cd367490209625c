package channel_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/traffic/channel"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

const hubHeader = "X-Hub-Signature-256"

var hub = define("security", "hub", `{"type":"hmac","hmac":{"scheme":"github","secret":{"ref":"env:KEY"}}}`)

func hubSignature(body string) string {
	mac := hmac.New(sha256.New, []byte("s3cret-s3cret"))
	mac.Write([]byte(body))
	return fmt.Sprintf("sha256=%x", mac.Sum(nil))
}

func TestSignedBodies(t *testing.T) {
	t.Parallel()
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, _ = io.WriteString(w, `{"n":"packed"}`)
	_ = w.Close()
	const envelope = `<e:Envelope xmlns:e="http://schemas.xmlsoap.org/soap/envelope/"><e:Body><op><n>wrapped</n></op></e:Body></e:Envelope>`
	for name, c := range map[string]struct {
		spec, mediaType, coding, body string
		status                        int
		input                         string
	}{
		"json":        {"", "application/json", "", `{"n": 1.0}`, 200, "1.0"},
		"empty":       {"", "", "", "", 200, "null"},
		"invalid":     {"", "application/json", "", `{`, 400, ""},
		"unsupported": {"", "image/png", "", "x", 415, ""},
		"form":        {"", "application/x-www-form-urlencoded", "", "a=b+c", 200, "b c"},
		"gzip":        {"", "application/json", "gzip", packed.String(), 200, "packed"},
		"blob":        {`,"body":"blob"`, "image/png", "", strings.Repeat("x", 700_000), 200, `"size":700000`},
		"gzip blob":   {`,"body":"blob"`, "image/png", "gzip", packed.String(), 200, `"size":14`},
		"multipart":   {`,"multipart":true`, "multipart/form-data; boundary=b", "", "--b\r\nContent-Disposition: form-data; name=n\r\n\r\npart\r\n--b--\r\n", 200, "part"},
		"soap":        {`,"body":"soap"`, "text/xml", "", envelope, 200, "wrapped"},
		"mtom":        {`,"body":"soap"`, "multipart/related; boundary=b", "", "--b\r\nContent-Type: text/xml\r\n\r\n" + envelope + "\r\n--b--\r\n", 200, "wrapped"},
	} {
		var received string
		chain := newChain(t, service.Compiled("test", svc{name: "s", handle: func(_ context.Context, c *service.Call) ([]byte, error) {
			received = string(c.Input)
			return []byte(`{"ok":1}`), nil
		}}), hub, ch("c", `"method":"POST","path":"/","service":"s","security":["hub"]`+c.spec))
		for signature, want := range map[string]int{hubSignature(c.body): c.status, hubSignature("other"): 401, "sha256=x": 401, "": 401} {
			for _, length := range []int{len(c.body), -1} {
				r, response := httptest.NewRequestWithContext(t.Context(), "POST", "/", strings.NewReader(c.body)), httptest.NewRecorder()
				r.Header = http.Header{"Content-Type": {c.mediaType}, "Content-Encoding": {c.coding}, hubHeader: strings.Fields(signature)}
				r.ContentLength, received = int64(length), ""
				chain.channels.ServeHTTP(response, r)
				if response.Code != want || want == 200 && !strings.Contains(received, c.input) || want != 200 && received != "" {
					t.Errorf("%s, length %d, signature %q: got %d %s and input %q, want %d", name, length, signature, response.Code, response.Body, received, want)
				}
			}
		}
	}
}

type unavailableOnces struct{ channel.Deliveries }

func (unavailableOnces) BeginOnce(context.Context, string, string, time.Duration, bool) (odb.Once, error) {
	return odb.Once{}, errInside
}

func TestSignedRoutes(t *testing.T) {
	t.Parallel()
	c, _ := newChainWith(t, channel.Config{Deliveries: unavailableOnces{}}, service.Compiled("test", show), hub,
		define("security", "key", `{"type":"apikey","key":{"ref":"env:KEY"}}`),
		define("security", "off", `{"type":"hmac","enabled":false,"hmac":{"scheme":"github","secret":{"ref":"env:KEY"}}}`),
		ch("both", `"method":"POST","path":"/both","service":"show","max_body":"1KiB","security":["key","hub"]`),
		ch("off", `"path":"/off","service":"show","security":["off"]`),
		ch("socket", `"path":"/socket","service":"show","upgrade":"websocket","security":["hub"]`))
	r := serveChain(t, c)
	if s := r.see("POST", "/both", "[1]", hubHeader, hubSignature("[1]")); s.User.Security != "hub" || s.HTTP.Header[hubHeader] != nil {
		t.Errorf("got %+v, want the user hub and no signature", s)
	}
	if s := r.see("POST", "/both", "[1]", hubHeader, hubSignature(""), "X-API-Key", "s3cret-s3cret"); s.User.Security != "key" || string(s.Input) != "[1]" {
		t.Errorf("got %+v, want the user key and the body", s)
	}
	empty, large := hubSignature(""), strings.Repeat("1", 2000)
	for name, c := range map[string]struct {
		got  answer
		want string
	}{
		"disabled":  {r.do("GET", "/off", "", hubHeader, empty), "unauthorized"},
		"websocket": {r.do("GET", "/socket", "", hubHeader, empty, "Connection", "Upgrade", "Upgrade", "websocket"), "unauthorized"},
		"large":     {r.do("POST", "/both", large, hubHeader, hubSignature(large)), "body_too_large"},
		"no ODB":    {r.do("POST", "/both", "", hubHeader, empty, "X-GitHub-Delivery", "1"), "deduplication_unavailable"},
	} {
		if c.got.code() != c.want {
			t.Errorf("%s: got %+v, want %s", name, c.got, c.want)
		}
	}
	// The pub/sub API and UsernameTokens use these methods.
	if _, err := c.security.Authenticate(&http.Request{Header: http.Header{hubHeader: {empty}}}, []string{"hub"}); err == nil {
		t.Error("a signature was accepted without its body")
	}
	if _, err := c.security.AuthenticatePassword([]string{"hub"}, "", func(string) bool { return true }); err == nil {
		t.Error("a signing secret was accepted as a password")
	}
	present, _ := c.security.Present("hub")
	if present(&http.Request{Header: http.Header{}}) == nil {
		t.Error("a request that is not from an HTTP connection was signed")
	}
}

// TestSignatureCost compares a signed channel with a public one. The service only validates a 2 kB
// order, and the requests have no delivery ID.
func TestSignatureCost(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const line = `{"sku":"4711-0815","name":"Hex bolt M8 x 40","quantity":2}`
	body, order := `{"lines":[`+strings.Repeat(line+",", 33)+line+`]}`, give("order", `{"ok":true}`)
	order.input = `{"type":"object","properties":{"lines":{"type":"array","items":{"type":"object","properties":{"sku":{"type":"string"},"quantity":{"type":"integer"}}}}}}`
	c := newChain(t, service.Compiled("test", order), hub,
		ch("public", `"method":"POST","path":"/public","service":"order"`),
		ch("signed", `"method":"POST","path":"/signed","service":"order","security":["hub"]`))
	rate := func(path string) float64 {
		request := fmt.Appendf(nil, "POST %s HTTP/1.1\r\nHost: localhost\r\n%s: %s\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s",
			path, hubHeader, hubSignature(body), len(body), body)
		result := testing.Benchmark(func(b *testing.B) { load(b, c.balancer, request, []byte(`{"ok":true}`)) })
		if result.N == 0 {
			t.Fatalf("requests to %s failed", path)
		}
		return result.Extra["req/s"]
	}
	var costs []float64
	for range 7 {
		costs = append(costs, 100*(1-rate("/signed")/rate("/public")))
	}
	slices.Sort(costs)
	testkit.Report(t, testkit.Measured("throughput lost to signature verification", costs[3], "%").Under(20).Target(10))
}

func TestUnsignedParametersDoNotReachTheInput(t *testing.T) {
	t.Parallel()
	const body, merged = `{"n":1}`, `{"n":1,"refund":"true","shop":"north"}`
	key := define("security", "hub", `{"type":"apikey","header":"X-Key","key":{"ref":"env:KEY"}}`)
	for params, whenSigned := range map[string]string{"": body, `,"params":"merge"`: merged} {
		hook := ch("c", `"method":"POST","path":"/{shop}","service":"input","security":["hub"]`+params)
		r := newRig(t, []service.Service{input}, hub, hook)
		wantInput := func(want string, headers ...string) {
			t.Helper()
			got := r.do("POST", "/north?refund=true", body, append(headers, "Content-Type", "application/json")...)
			var fields map[string]any
			_ = json.Unmarshal([]byte(got.body), &fields)
			if sorted, _ := json.Marshal(fields); string(sorted) != want {
				t.Errorf("with %q and %s, got %d %s, want %s", params, headers[0], got.status, got.body, want)
			}
		}
		wantInput(whenSigned, hubHeader, hubSignature(body))
		r.reconfigure(t, key, hook) // the channel itself is unchanged
		wantInput(merged, "X-Key", "s3cret-s3cret")
		r.reconfigure(t, hub, hook)
		wantInput(whenSigned, hubHeader, hubSignature(body))
	}
}

// reconfigure replaces all definitions.
func (r *rig) reconfigure(t *testing.T, defs ...odb.Definition) {
	t.Helper()
	snap, err := odb.NewSnapshot(2, defs)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range append(r.security.Apply(t.Context(), snap), r.channels.Apply(t.Context(), snap)...) {
		t.Fatalf("problem: %+v", p)
	}
}
