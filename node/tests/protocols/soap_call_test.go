package protocols_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/connectionapi"
)

func TestCall(t *testing.T) {
	n := startSOAPNode(t)
	t.Run("PHP", func(t *testing.T) {
		needPHP(t)
		address := testkit.Address(t)
		runServer(t, address, command(t, "php", "-S", address, "testdata/soap/server.php"))
		for version, sender := range map[string]string{"1.1": "Client", "1.2": "Sender"} {
			outgoing(n, "php", "http://"+address, withWSDL(t, object{"version": version, "username_token": "text", "username": "ada", "password": password}))
			contains(t, call(t, n, "php", `{"operation":"Echo","headers":{"Session":{"number":7}},"body":{"city":"Graz","street":"a & <b>",
				"line":[{"price":{"#text":"12345678901234567890.10","@currency":"EUR"},"sku":"A","sizes":[1,2]}],
				"customer":{"vat":"DE1","name":"Müller","@xsi:type":"Company"},"@rush":true,"id":"9223372036854775807"}}`),
				`"body":{"@rush":true,"id":"9223372036854775807","customer":{"@xsi:type":"Company","name":"Müller","vat":"DE1"},"note":"session 7 user ada:p<&>\"ß",`+
					`"line":[{"sku":"A","price":{"@currency":"EUR","#text":"12345678901234567890.10"},"sizes":[1,2]}],"street":"a & <b>","city":"Graz"}`,
				`"headers":{"Session":{"number":8}}`)
			contains(t, call(t, n, "php", `{"operation":"Add","body":{"b":3,"a":2}}`), `"sum":5`)
			contains(t, call(t, n, "php", `{"operation":"Notify","body":"hello"}`), `"body":null`)
			contains(t, call(t, n, "php", `{"operation":"Echo","body":{"id":1,"note":"stock"}}`),
				`"fault":{"code":"`+sender+`","message":"out of stock","detail":{"OutOfStock":{"sku":"A","left":2}}}`)
			contains(t, call(t, n, "php", `{"operation":"Echo","body":{"id":1,"note":"quote"}}`), `SOAP fault `+sender+`: rejected ada:•••"`, `"message":"rejected ada:•••"`)
			contains(t, health(t, n), `"state":"up"`)
			contains(t, fmt.Sprint(kittest.Must(n.API.Call(t.Context(), connectionapi.PingOp, connectionapi.PingInput{Kind: "outgoing", Name: "php"}))(t)), "up")
		}
		outgoing(n, "plain", "http://"+address, object{"action": "urn:add"})
		contains(t, call(t, n, "plain", `{"operation":"{urn:rpc}Add","body":{"{}a":2,"{}b":3}}`), `"body":{"sum":"5"}`)
		contains(t, call(t, n, "plain", `{"xml":"<r:Add xmlns:r=\"urn:rpc\"><a>2</a><b>3</b></r:Add>"}`), `"body":{"AddResponse":{"sum":"5"}}`, "<sum>5</sum>")
	})
	t.Run("MTOM with zeep", func(t *testing.T) {
		needZeep(t)
		address := testkit.Address(t)
		runServer(t, address, command(t, python, "testdata/soap/server.py", fixtures+"orders.wsdl", strings.TrimPrefix(address, "127.0.0.1:")))
		outgoing(n, "mtom", "http://"+address, withWSDL(t, object{"mtom": true, "username_token": "digest", "username": "ada", "password": password}))
		n.Apply(document(t, "channel", "relay", object{"method": "POST", "path": "/relay", "body": "blob", "max_body": "4MiB", "service": "remote.relay"}))
		content := []byte(strings.Repeat("\x00\r\n--\xff", 300_000))
		got := n.Do(http.MethodPost, "/relay", string(content))
		if slices.Reverse(content); got.Body != string(content) || got.Header.Get("Content-Type") != "image/png" {
			t.Errorf("got %d %s %.200q, want the reversed file", got.Status, got.Header.Get("Content-Type"), got.Body)
		}
	})
	t.Run("failures", func(t *testing.T) {
		var requests atomic.Int32
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			requests.Add(1)
			_, _ = io.Copy(io.Discard, r.Body)
			switch strings.Trim(r.Header.Get("Soapaction"), `"`) {
			case "busy":
				http.Error(w, "busy", http.StatusServiceUnavailable)
			case "html":
				_, _ = io.WriteString(w, "<html><body>Sign in</body></html>")
			case "frozen":
				<-r.Context().Done()
			}
		}))
		defer server.Close()
		outgoing(n, "broken", server.URL, withWSDL(t, object{}))
		const add = `{"operation":"Add","body":{"a":1,"b":2},`
		for _, tc := range []struct {
			args, want string
			requests   int32
		}{
			{`{"operation":"Add","body":{"a":1}}`, "body: b is required", 0},
			{add + `"action":"html"}`, "expected a SOAP Envelope; check that the URL", 1},
			{add + `"action":"empty"}`, "the body is empty", 1},
			{add + `"action":"busy"}`, "status 503", 1},
			{add + `"action":"busy","idempotent":true}`, "status 503", 3},
		} {
			contains(t, call(t, n, "broken", tc.args), tc.want)
			if got := requests.Swap(0); got != tc.requests {
				t.Errorf("%s: the server received %d requests, want %d", tc.args, got, tc.requests)
			}
		}
		contains(t, health(t, n), `"state":"down"`)
		contains(t, call(t, n, "broken", add+`"action":"frozen","timeoutMs":50}`), `"code":"timeout"`)
		n.Apply(document(t, "outgoing", "guarded", object{"url": server.URL, "ping_every": "0s", "soap": withWSDL(t, object{})}))
		contains(t, call(t, n, "guarded", add+`"action":"html"}`), "address_not_allowed")
	})
}
