package websocket_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	ws "github.com/coder/websocket"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/sourcetest"
	"signalbox.internal/node/internal/connector/websocket"
	"signalbox.internal/node/service"
)

func TestRequest(t *testing.T) {
	t.Parallel()
	b := connect(t, serve(t, each(echo)), `,"websocket":{"max_message":"100B"}`)
	for args, want := range map[string]string{
		`"json":{"n":1}`:  `{"json":{"n":1},"text":"{\"n\":1}"}`,
		`"text":"Grüße"`:  `{"text":"Grüße"}`,
		`"text":""`:       `{"text":""}`,
		`"base64":"AP8="`: `{"base64":"AP8="}`,
	} {
		if got := b.Must("websocket.request", `{"connection":"feed",`+args+`}`); got != want {
			t.Errorf("%s: got %s, want %s", args, got, want)
		}
	}
	b.Refused("websocket.request", `{"connection":"feed"}`, service.CodeArguments, "is required")
	b.Refused("websocket.request", `{"connection":"feed","text":"a","match":"id"}`, service.CodeArguments, `the field "id"`)
	b.Refused("websocket.send", `{"connection":"feed","text":"`+strings.Repeat("x", 101)+`"}`, service.CodeTooLarge, "websocket.max_message")
}

func TestConcurrentRequestsGetTheirOwnResponses(t *testing.T) {
	t.Parallel()
	var connections atomic.Int64
	handle := each(func(ctx context.Context, c *ws.Conn, kind ws.MessageType, data []byte) {
		echo(ctx, c, kind, []byte(`{"id":"heartbeat"}`))
		echo(ctx, c, kind, data)
	})
	b := connect(t, serve(t, func(ctx context.Context, c *ws.Conn, r *http.Request) {
		connections.Add(1)
		handle(ctx, c, r)
	}), "")
	var requests sync.WaitGroup
	for i := range 50 {
		requests.Go(func() {
			got, err := b.Do(t.Context(), "websocket.request", fmt.Sprintf(`{"connection":"feed","json":{"id":%d},"match":"id"}`, i))
			if err != nil || !strings.HasPrefix(got, fmt.Sprintf(`{"json":{"id":%d}`, i)) {
				t.Errorf("request %d got %s, %v", i, got, err)
			}
		})
	}
	if requests.Wait(); connections.Load() > 4 {
		t.Errorf("got %d connections, want at most 4", connections.Load())
	}
}

func TestSendReturnsAfterTheServerHasRead(t *testing.T) {
	t.Parallel()
	var mu sync.Mutex
	var got []string
	address := serve(t, each(func(_ context.Context, _ *ws.Conn, _ ws.MessageType, data []byte) {
		mu.Lock()
		defer mu.Unlock()
		got = append(got, string(data))
	}))
	b := connectortest.New(t, websocket.Connector{})
	b.Vault["LOGIN"] = "login"
	b.Put(connectortest.Specs{"feed": spec(address, `,"websocket":{"login":{"ref":"env:LOGIN"}}`)})
	b.Must("websocket.send", `{"connection":"feed","text":"1"}`)
	b.Must("websocket.send", `{"connection":"feed","json":2}`)
	mu.Lock()
	defer mu.Unlock()
	if want := []string{"login", "1", "2"}; !slices.Equal(got, want) {
		t.Errorf("the server has read %q, want %q", got, want)
	}
}

func TestFailedRequests(t *testing.T) {
	t.Parallel()
	late := make(chan struct{})
	b := connect(t, serve(t, each(func(ctx context.Context, c *ws.Conn, kind ws.MessageType, data []byte) {
		switch string(data) {
		case "late":
			<-late
		case "close":
			_ = c.Close(4001, "session expired")
		case "large":
			data = make([]byte, 1<<20+1)
		}
		echo(ctx, c, kind, data)
	})), "")
	b.Must("websocket.request", `{"connection":"feed","text":"connect"}`)
	b.Refused("websocket.request", `{"connection":"feed","text":"late","timeout_ms":50}`, service.CodeTimeout, "no response within 50ms")
	close(late)
	b.Refused("websocket.request", `{"connection":"feed","text":"close"}`, service.CodeOutgoing, "status 4001: session expired")
	b.Refused("websocket.request", `{"connection":"feed","text":"large"}`, service.CodeTooLarge, "websocket.max_message")
	if got := b.Must("websocket.request", `{"connection":"feed","text":"next"}`); got != `{"text":"next"}` {
		t.Errorf("the next request got %s", got)
	}
}

func TestFrozenServer(t *testing.T) {
	t.Parallel()
	proxy := sourcetest.NewProxy(t, serve(t, each(echo)))
	b := connect(t, "127.0.0.1:"+strconv.Itoa(proxy.Port), `,"timeout":"1s"`)
	send := func() error {
		if _, err := b.Do(t.Context(), "websocket.send", `{"connection":"feed","text":"x"}`); err != nil {
			return err
		}
		return nil
	}
	testkit.Succeeds(t, send)
	proxy.Freeze()
	for _, sent := range []string{"true", "false"} { // on the open connection, then in the handshake
		if e := b.Refused("websocket.send", `{"connection":"feed","text":"x"}`, service.CodeTimeout, ""); connectortest.Detail(e, "sent") != sent {
			t.Errorf("got %+v, want sent=%s", e, sent)
		}
	}
	proxy.Thaw()
	testkit.Succeeds(t, send)
}

func TestPingNamesTheStep(t *testing.T) {
	t.Parallel()
	status := connectortest.Peer(t, func(w http.ResponseWriter, r *http.Request) {
		code, _ := strconv.Atoi(r.Header.Get("X-Status"))
		w.WriteHeader(code)
	})
	plain, good := strings.TrimPrefix(status.URL, "http://"), serve(t, each(echo))
	for want, definition := range map[string]string{
		"":                         spec(good, `,"websocket":{"subprotocols":["v2","v1"]}`),
		"none of the subprotocols": spec(good, `,"websocket":{"subprotocols":["v2"]}`),
		"TCP failed":               spec(testkit.Address(t), ""),
		"allow":                    `{"type":"websocket","url":"ws://` + good + `"}`,
		"TLS failed":               strings.Replace(spec(good, ""), "ws:", "wss:", 1),
		"login failed":             spec(plain, `,"headers":{"X-Status":"401"}`),
		"permission failed":        spec(plain, `,"headers":{"X-Status":"403"}`),
		"status 404":               spec(plain, `,"headers":{"X-Status":"404"}`),
	} {
		b := connectortest.New(t, websocket.Connector{})
		b.Put(connectortest.Specs{"feed": strings.Replace(definition, "/feed", "/feed?q=hunter2", 1)})
		_, err := b.Ping(t.Context(), "feed")
		if text := fmt.Sprint(err); (err == nil) != (want == "") || !strings.Contains(text, want) || strings.Contains(text+b.Log.String(), "hunter2") {
			t.Errorf("got %v, want %q and no query", err, want)
		}
	}
}

func TestRejectedTokenIsRenewed(t *testing.T) {
	t.Parallel()
	server := connectortest.Peer(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer new" {
			w.WriteHeader(http.StatusUnauthorized)
		} else if c, err := ws.Accept(w, r, nil); err == nil {
			each(echo)(t.Context(), c, r)
		}
	})
	b := connectortest.New(t, websocket.Connector{})
	b.Vault["oauth2:sso"], b.Vault["oauth2:sso:next"] = "old", "new"
	b.Put(connectortest.Specs{
		"security/sso": `{"type":"oauth2","token_url":"https://sso.test/token","client_id":"c","client_secret":{"ref":"env:S"}}`,
		"feed":         spec(strings.TrimPrefix(server.URL, "http://"), `,"security":"sso"`),
	})
	b.Must("websocket.send", `{"connection":"feed","text":"x"}`)
}
