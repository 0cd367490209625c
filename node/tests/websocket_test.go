package tests_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/odb"
)

// chatService reacts to the text in its input. "wait" blocks until release is closed.
type chatService struct{ waiting, release chan struct{} }

func (chatService) Spec() service.Spec { return service.Spec{Name: "chat.reply"} }

func (s chatService) Handle(_ context.Context, c *service.Call) ([]byte, error) {
	switch string(c.Input) {
	case `"quiet"`:
		return []byte("null"), nil
	case `"fail"`:
		return nil, errors.New("a secret cause")
	case `"bytes"`:
		c.Reply.Raw = make([]byte, 200<<10)
	case `"huge"`:
		c.Reply.Raw = make([]byte, 32<<20)
	case `"who"`:
		return fmt.Appendf(nil, "%q", fmt.Sprint(c.User.Name, c.HTTP.Params, c.HTTP.Header["Sec-Websocket-Protocol"], c.HTTP.Header["Authorization"])), nil
	case `"wait"`:
		s.waiting <- struct{}{}
		<-s.release
	}
	return c.Input, nil
}

type chat struct {
	*nodetest.Node
	chatService
}

func startChat(t *testing.T) chat {
	t.Helper()
	s := chatService{make(chan struct{}), make(chan struct{})}
	return chat{nodetest.Start(t, nodetest.Options{
		Compiled: []service.Module{service.Compiled("chat", s)}, Settings: map[string]string{"drain_timeout": "1h"},
	}), s}
}

func socketChannel(name, settings string) string {
	return fmt.Sprintf("kind: channel\nname: %s\nspec: {path: '/%[1]s/{room}', service: chat.reply, upgrade: websocket, %s}", name, settings)
}

type socketClient struct {
	*websocket.Conn
	t *testing.T
}

func dialSocket(t *testing.T, url string, options *websocket.DialOptions) (c socketClient, status int) {
	t.Helper()
	conn, response, err := websocket.Dial(t.Context(), url, options) //nolint:bodyclose // the library closes it
	if response == nil {
		t.Fatal(err)
	}
	if conn != nil {
		conn.SetReadLimit(-1)
		t.Cleanup(func() { _ = conn.CloseNow() })
	}
	return socketClient{conn, t}, response.StatusCode
}

func openSocket(t *testing.T, url string) socketClient {
	t.Helper()
	c, status := dialSocket(t, url, &websocket.DialOptions{})
	if c.Conn == nil {
		t.Fatalf("%s responded with %d", url, status)
	}
	return c
}

func (c socketClient) send(text string) socketClient {
	c.t.Helper()
	if err := c.Write(c.t.Context(), websocket.MessageText, []byte(text)); err != nil {
		c.t.Fatal(err)
	}
	return c
}

func (c socketClient) expect(want string) socketClient {
	c.t.Helper()
	if kind, got, err := c.Read(c.t.Context()); err != nil || kind != websocket.MessageText || !strings.Contains(string(got), want) {
		c.t.Errorf("got %v %.200s, %v; want %s", kind, got, err, want)
	}
	return c
}

func (c socketClient) expectClose(want websocket.StatusCode) {
	c.t.Helper()
	if _, got, err := c.Read(c.t.Context()); websocket.CloseStatus(err) != want {
		c.t.Errorf("got %.200s, %v; want the status %d", got, err, want)
	}
}

// hasSockets reports whether a node has so many connections on a channel.
func hasSockets(n *nodetest.Node, channel string, want int) bool {
	metrics, _ := n.API.Metrics(n.T.Context())
	return strings.Contains(string(metrics), fmt.Sprintf("signalbox_channel_websocket_connections{channel=%q} %d\n", channel, want))
}

func (n chat) awaitSockets(channel string, want int) {
	n.T.Helper()
	testkit.Eventually(n.T, fmt.Sprint(channel, " has ", want, " connections"), func() bool { return hasSockets(n.Node, channel, want) })
}

func TestWebSocketChannel(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := startChat(t)
	t.Run("messages", func(t *testing.T) {
		n.Apply(socketChannel("a", "max_body: 1KiB"))
		c := openSocket(t, n.Traffic+"/a/1")
		c.send(`"quiet"`).send(`{"n":1}`).send(`{`).send(`"fail"`).send(`2`)
		c.expect(`{"n":1,"room":"1"}`).expect(`"code":"invalid_body"`).expect("internal error; an operator").expect("2")
		if kind, got, err := c.send(`"bytes"`).Read(t.Context()); kind != websocket.MessageBinary || len(got) != 200<<10 {
			t.Errorf("got %v with %d bytes, %v", kind, len(got), err)
		}
		c.send(strings.Repeat("1", 1025)).expect("body_too_large").expectClose(websocket.StatusMessageTooBig)
		testkit.Succeeds(t, func() error {
			page, err := n.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Channel: "a"})
			if text := fmt.Sprint(page.Items); !strings.Contains(text, "a secret cause") {
				return fmt.Errorf("the message log has %s: %w", text, err)
			}
			return nil
		})
	})
	t.Run("business keys", func(t *testing.T) {
		n.Apply(socketChannel("keyed", "track: {order: n}"))
		openSocket(t, n.Traffic+"/keyed/1").send(`{"n":4711}`).send(`{"n":4712}`).expect("4711").expect("4712")
		wantTimeline(t, n.Node, "order=4712", "chat.reply done")
	})
	t.Run("rate limit", func(t *testing.T) {
		n.Apply(socketChannel("b", "rate_limit: {requests: 2, per: 1h}"))
		openSocket(t, n.Traffic+"/b/1").send("1").send("2").send("3").expect("1").expect("retry_after_ms").expect("rate_limited")
	})
	t.Run("handshake", func(t *testing.T) {
		const key = "kind: security\nname: key\nspec: {type: apikey, username: ada, header: Authorization, prefix: Bearer, key: %s}"
		n.Apply(fmt.Sprintf(key, "0123456789abcdef"))
		n.Apply(socketChannel("c", "security: [key], socket: {origins: ['https://shop.example'], subprotocols: [v1], max_connections: 1, ping_every: 2s}"))
		good := []string{"v1", "bearer", "0123456789abcdef"}
		for want, options := range map[int]*websocket.DialOptions{
			http.StatusUnauthorized:    {Subprotocols: good[:1]},
			http.StatusUpgradeRequired: {Subprotocols: good[1:]},
			http.StatusForbidden:       {Subprotocols: good, HTTPHeader: http.Header{"Origin": {"https://other.example"}}},
		} {
			if _, got := dialSocket(t, n.Traffic+"/c/1", options); got != want {
				t.Errorf("%+v: got %d, want %d", options, got, want)
			}
		}
		if got := n.Do(http.MethodGet, "/a/1", ""); got.Status != http.StatusUpgradeRequired {
			t.Errorf("a plain request got %+v", got)
		}
		c, _ := dialSocket(t, n.Traffic+"/c/1", &websocket.DialOptions{Subprotocols: good, HTTPHeader: http.Header{"Origin": {"https://shop.example"}}})
		c.send(`"who"`).expect(`"adamap[room:1] [v1] []"`)
		closed := make(chan error, 1)
		go func() { // reading responds to pings
			_, _, err := c.Read(t.Context())
			closed <- err
		}()
		if _, got := dialSocket(t, n.Traffic+"/c/1", &websocket.DialOptions{Subprotocols: good}); got != http.StatusServiceUnavailable {
			t.Errorf("a connection above the limit got %d", got)
		}
		n.Apply(fmt.Sprintf(key, "fedcba9876543210"))
		if err := <-closed; !strings.Contains(fmt.Sprint(err), "the credentials are no longer valid") {
			t.Errorf("after the key has changed: %v", err)
		}
	})
	t.Run("silent client", func(t *testing.T) {
		n.Apply(socketChannel("d", "socket: {ping_every: 100ms}"))
		openSocket(t, n.Traffic+"/d/1")
		n.awaitSockets("d", 0)
	})
	t.Run("slow reader", func(t *testing.T) {
		n.Apply(socketChannel("e", "timeout: 500ms, socket: {ping_every: 1h}"))
		openSocket(t, n.Traffic+"/e/1").send(`"huge"`)
		n.awaitSockets("e", 0)
	})
	t.Run("slow sender", func(t *testing.T) {
		w, err := openSocket(t, n.Traffic+"/e/1").Writer(t.Context(), websocket.MessageText)
		if err == nil {
			_, err = w.Write(make([]byte, 20<<10))
		}
		if err != nil {
			t.Fatal(err)
		}
		n.awaitSockets("e", 0)
	})
	t.Run("change", func(t *testing.T) {
		c := openSocket(t, n.Traffic+"/a/1")
		n.Apply(socketChannel("a", "max_body: 2KiB"))
		c.expectClose(websocket.StatusServiceRestart)
	})
	t.Run("limit and drain", func(t *testing.T) {
		n.Apply("kind: balancer\nname: main\nspec: {max_in_flight: 1}")
		idle, busy := openSocket(t, n.Traffic+"/a/1"), openSocket(t, n.Traffic+"/a/1").send(`"wait"`)
		<-n.waiting
		stopped := make(chan error, 1)
		go func() { stopped <- n.Stop() }()
		idle.expectClose(websocket.StatusGoingAway)
		close(n.release)
		busy.expect(`"wait"`).expectClose(websocket.StatusGoingAway)
		if err := <-stopped; err != nil {
			t.Error(err)
		}
	})
}

// A node in maintenance closes its connections and tunnels new ones, here with TLS, to another node.
func TestWebSocketThroughAnotherNode(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	ca := testkit.Issue(t, nil, testkit.Wanted{Subject: "Root", CA: true})
	leaf := testkit.Issue(t, ca, testkit.Wanted{Hosts: []string{"127.0.0.1"}})
	first := nodetest.Start(t, nodetest.Options{})
	second := nodetest.Join(t, "second", first.JoinToken(joinapi.CreateJoinToken{}).Token, map[string]string{"drain_timeout": "1h"})
	first.Apply(fmt.Sprintf(`kind: certificate
name: site
spec: {certificate: %q}
---
kind: channel
name: echo
spec: {path: /echo, service: signalbox.echo, upgrade: websocket}
---
kind: outgoing
name: second
spec: {type: websocket, url: %q, allow: [127.0.0.1], tls: {ca: %q}}
`, leaf.PKCS+leaf.Cert, strings.Replace(second.Traffic, "http:", "wss:", 1)+"/echo", ca.Cert))
	ping := func() error {
		result, err := first.API.Call(t.Context(), connectionapi.PingOp, connectionapi.PingInput{Kind: "outgoing", Name: "second"})
		if err == nil && !result.OK {
			err = errors.New(result.Error)
		}
		return err
	}
	testkit.Succeeds(t, ping)
	var local socketClient
	testkit.Eventually(t, "the second node serves a connection", func() bool {
		if local.Conn != nil {
			_ = local.CloseNow()
		}
		local, _ = dialSocket(t, second.Traffic+"/echo", nil)
		return local.Conn != nil && hasSockets(second, "echo", 1)
	})
	if _, err := first.API.Call(t.Context(), nodeapi.SetRotationOp, wire.WithNameAndBody("second", nodeapi.SetRotation{Rotation: odb.Maintenance})); err != nil {
		t.Fatal(err)
	}
	local.expectClose(websocket.StatusGoingAway)
	testkit.Succeeds(t, ping)
	tunneled := openSocket(t, second.Traffic+"/echo").send(`"hello"`).expect("hello")
	first.Apply("kind: channel\nname: echo\nspec: {path: /echo, service: signalbox.echo, upgrade: websocket, max_body: 2MiB}")
	tunneled.expectClose(websocket.StatusServiceRestart)
	openSocket(t, second.Traffic+"/echo").send(`"again"`).expect("again")
	if err := second.Stop(); err != nil { // it would wait for an hour if the tunnel counted as a request
		t.Error(err)
	}
}
