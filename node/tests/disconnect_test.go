package tests_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/odb"
)

const transferCode = `import { service } from "@signalbox/sdk";
export const transfer = service({ name: "transfer", handle(ctx) { const h = ctx.conn.http("bank"); h.post("/debit"); h.post("/credit"); return "ok"; } });
`

// bank holds each debit until the test releases it, and reports what happens.
type bank struct {
	events  chan string // "debit", "canceled" or "credit"
	release chan struct{}
}

func openBank(t *testing.T, n *nodetest.Node) *bank {
	t.Helper()
	b := &bank{events: make(chan string, 16), release: make(chan struct{}, 1)}
	srv := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		b.events <- r.URL.Path[1:]
		if r.URL.Path == "/debit" {
			select {
			case <-b.release:
			case <-r.Context().Done():
				b.events <- "canceled"
			}
		}
	}))
	t.Cleanup(func() { srv.CloseClientConnections(); srv.Close() })
	n.Deploy("bank", transferCode)
	n.Apply(fmt.Sprintf(`kind: outgoing
name: bank
spec: {type: http, url: "%s", allow: [127.0.0.0/8], ping_every: 0s, timeout: 5m}
---
kind: channel
name: change
spec: {method: POST, path: /transfer, service: transfer, timeout: 5m}
---
kind: channel
name: read
spec: {method: GET, path: /transfer, service: transfer, timeout: 5m}
`, srv.URL))
	return b
}

func (b *bank) expect(t *testing.T, want string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Patience)
	defer cancel()
	select {
	case got := <-b.events:
		if got != want {
			t.Fatalf("the bank saw %s, want %s", got, want)
		}
	case <-ctx.Done():
		t.Fatalf("the bank saw no %s", want)
	}
}

// abandon makes a call and disconnects when it has reached the bank.
func (b *bank) abandon(t *testing.T, call func(context.Context)) {
	t.Helper()
	ctx, disconnect := context.WithCancel(t.Context())
	var caller sync.WaitGroup
	defer caller.Wait()
	defer disconnect()
	caller.Go(func() { call(ctx) })
	b.expect(t, "debit")
}

// finishes checks that an abandoned transfer still credits. It first abandons a GET request:
// once that has been canceled, the node has also had time to notice the earlier disconnect.
func (b *bank) finishes(t *testing.T, n *nodetest.Node) {
	t.Helper()
	b.abandon(t, func(ctx context.Context) { _, _ = nodetest.TryDo(ctx, http.MethodGet, n.Traffic+"/transfer", "") })
	b.expect(t, "canceled")
	b.release <- struct{}{}
	b.expect(t, "credit")
}

func postAndDisconnect(t *testing.T, b *bank, n *nodetest.Node) {
	t.Helper()
	b.abandon(t, func(ctx context.Context) { _, _ = nodetest.TryDo(ctx, http.MethodPost, n.Traffic+"/transfer", "") })
	b.finishes(t, n)
}

func postAndHalfClose(t *testing.T, b *bank, n *nodetest.Node) {
	t.Helper()
	conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", strings.TrimPrefix(n.Traffic, "http://"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	_, _ = io.WriteString(conn, "POST /transfer HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\nContent-Length: 2\r\n\r\n{}")
	_ = conn.(*net.TCPConn).CloseWrite()
	b.expect(t, "debit")
	b.finishes(t, n)
	if response, _ := io.ReadAll(conn); !strings.HasPrefix(string(response), "HTTP/1.1 200") {
		t.Errorf("after a half-close the client got %q", response)
	}
}

// TestDisconnectDoesNotCancel: a service runs to its end when the sender of an unsafe request
// disconnects, also on the node that the request was forwarded to.
func TestDisconnectDoesNotCancel(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	b := openBank(t, n)
	postAndDisconnect(t, b, n)
	postAndHalfClose(t, b, n)
	b.abandon(t, func(ctx context.Context) { _, _ = n.API.Invoke(ctx, "transfer", nil, "") })
	b.finishes(t, n)

	entry := nodetest.Join(t, "entry", n.JoinToken(joinapi.CreateJoinToken{}).Token)
	if _, err := entry.API.Call(t.Context(), nodeapi.SetRotationOp, wire.WithNameAndBody("entry", nodeapi.SetRotation{Rotation: odb.Draining})); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "the drained node forwards requests", func() bool {
		return entry.Do(http.MethodGet, "/signalbox/ping", "").Status != http.StatusOK && entry.Do(http.MethodGet, "/unknown", "").Status == http.StatusNotFound
	})
	postAndDisconnect(t, b, entry)
	postAndHalfClose(t, b, entry)
}

// TestStopDrainsAsyncCalls: a clean stop rejects new asynchronous calls and finishes those in progress.
func TestStopDrainsAsyncCalls(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"drain_timeout": "5m"}})
	b := openBank(t, n)
	if _, err := n.API.Start(t.Context(), "transfer", nil, ""); err != nil {
		t.Fatal(err)
	}
	b.expect(t, "debit")
	stopped := make(chan error, 1)
	go func() { stopped <- n.Stop() }()
	testkit.Eventually(t, "the node rejects new calls", func() bool {
		_, err := n.API.Start(t.Context(), "signalbox.echo", nil, "")
		return err != nil && strings.Contains(err.Error(), "stopping")
	})
	b.release <- struct{}{}
	b.expect(t, "credit")
	if err := <-stopped; err != nil {
		t.Error(err)
	}
}

// TestDrainTimeoutFailsCalls: calls that outlast drain_timeout are canceled and recorded as failed.
func TestDrainTimeoutFailsCalls(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	options := nodetest.Options{Dir: testkit.DataDir(t), Settings: map[string]string{"drain_timeout": "1s"}}
	n := nodetest.Start(t, options)
	b := openBank(t, n)
	if _, err := n.API.Start(t.Context(), "transfer", nil, ""); err != nil {
		t.Fatal(err)
	}
	b.expect(t, "debit")
	b.abandon(t, func(ctx context.Context) { _, _ = nodetest.TryDo(ctx, http.MethodPost, n.Traffic+"/transfer", "") })
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	failed, err := nodetest.Start(t, options).API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Outcome: []string{"failed"}})
	if err != nil || len(failed.Items) != 2 {
		t.Fatalf("failed messages: %+v, %v; want both calls", failed.Items, err)
	}
}
