package websocket_test

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	ws "github.com/coder/websocket"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/sourcetest"
	"signalbox.internal/odb"
)

func TestConformance(t *testing.T) {
	sourcetest.Run(t, sourcetest.Driver{
		Full: testkit.In(testkit.Chaos), Order: sourcetest.FIFO, Single: true, AtMostOnce: true,
		NothingToForget: "the server retains nothing between connections, and each one subscribes again",
		NewQueue: func(t *testing.T, env sourcetest.Env) sourcetest.Queue {
			var subscribers sync.Map
			address := serve(t, func(ctx context.Context, c *ws.Conn, r *http.Request) {
				defer subscribers.Delete(c)
				each(func(context.Context, *ws.Conn, ws.MessageType, []byte) { subscribers.Store(c, nil) })(ctx, c, r)
			})
			return sourcetest.Queue{
				Connection: sourcetest.Spec{
					"type": "websocket", "url": "ws://127.0.0.1:" + strconv.Itoa(env.Proxy(address)), "allow": "127.0.0.1",
					"timeout": env.Timeout("3s"), "ping_every": "1s",
				},
				Channel: sourcetest.Spec{"transport": "websocket", "websocket": sourcetest.Spec{"subscribe": "all"}},
				Publish: func(ctx context.Context, messages []sourcetest.Message) error {
					for _, m := range messages {
						for c := range subscribers.Range {
							_ = c.(*ws.Conn).Write(ctx, ws.MessageText, m.Body) // a subscriber that has left misses it
						}
					}
					return nil
				},
			}
		},
	})
}

func receive(t *testing.T, b *connectortest.Box) (source connector.Source, closeSource func()) {
	t.Helper()
	channel := odb.Named[*odb.ChannelSpec]{S: &odb.ChannelSpec{Transport: "websocket", Connection: "feed", MaxBody: 1 << 20}}
	source, release, err := b.Receive(t.Context(), connector.Subscription{Named: channel})
	if err != nil {
		t.Fatal(err)
	}
	closeSource = sync.OnceFunc(func() { _ = source.Close(); release() })
	t.Cleanup(closeSource)
	return source, closeSource
}

func next(t *testing.T, source connector.Source) *connector.Delivery {
	t.Helper()
	d, err := source.Next(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func TestReceivedMessagesSurviveAReconnect(t *testing.T) {
	t.Parallel()
	var sent atomic.Int64
	b := connect(t, serve(t, func(ctx context.Context, c *ws.Conn, _ *http.Request) {
		for range 3 {
			echo(ctx, c, ws.MessageText, strconv.AppendInt(nil, sent.Add(1), 10))
		}
		_ = c.Close(ws.StatusGoingAway, "restart")
	}), "")
	source, closeSource := receive(t, b)
	done, returned, _ := next(t, source), next(t, source), next(t, source)
	if _, err := source.Next(t.Context()); err == nil || !strings.Contains(err.Error(), "status 1001: restart") {
		t.Errorf("got %v, want the server's reason", err)
	}
	if err := errors.Join(done.Settle(t.Context(), connector.Done, nil), returned.Settle(t.Context(), connector.Returned, nil)); err != nil {
		t.Fatal(err)
	}
	closeSource()
	source, _ = receive(t, b)
	for _, want := range []string{"2", "3", "4"} {
		if d := next(t, source); string(d.Body) != want || want == "2" && (d.ID != returned.ID || !d.Redelivered) {
			t.Errorf("got %s with the ID %s, want %s", d.Body, d.ID, want)
		}
	}
}

func TestFullInboxStopsReading(t *testing.T) {
	t.Parallel()
	b := connect(t, serve(t, func(ctx context.Context, c *ws.Conn, _ *http.Request) {
		ctx = c.CloseRead(ctx)
		for _, size := range []int{1<<20 + 1, 5 << 20} {
			echo(ctx, c, ws.MessageBinary, make([]byte, size))
		}
		for body := make([]byte, 1<<20); c.Write(ctx, ws.MessageBinary, body) == nil; {
		}
	}), "")
	source, _ := receive(t, b)
	for _, stored := range []int{1<<20 + 1, 0} {
		d := next(t, source)
		if d.Fault.HTTPStatus() != http.StatusRequestEntityTooLarge || len(d.Body) != stored {
			t.Errorf("got %v and %d bytes, want too_large and %d", d.Fault, len(d.Body), stored)
		}
		_ = d.Settle(t.Context(), connector.Dead, nil)
	}
	backlog := func() int64 {
		got, _ := source.(connector.Measurer).Backlog(t.Context())
		return got.Messages
	}
	testkit.Eventually(t, "the inbox is full", func() bool { return backlog() >= 16 })
	if err := source.(connector.Prober).Probe(t.Context()); err != nil || backlog() != 16 {
		t.Errorf("got %v and %d messages of 1 MiB, want a healthy source with 16", err, backlog())
	}
}

func TestRepeatedDisconnectsAreReported(t *testing.T) {
	t.Parallel()
	b := connect(t, serve(t, func(_ context.Context, c *ws.Conn, _ *http.Request) {
		_ = c.Close(ws.StatusPolicyViolation, "no heartbeat")
	}), "")
	testkit.Eventually(t, "the channel reports a problem", func() bool {
		source, closeSource := receive(t, b)
		defer closeSource()
		_, _ = source.Next(t.Context())
		stuck := source.(connector.Inspector).Inspect(t.Context())
		if len(stuck) > 0 && (!strings.Contains(stuck[0].Reason, "times in a row") || !strings.Contains(stuck[0].Reason, "no heartbeat")) {
			t.Errorf("got %q, want the streak and the server's reason", stuck[0].Reason)
		}
		return len(stuck) > 0
	})
}
