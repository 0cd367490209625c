package websocket_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	ws "github.com/coder/websocket"

	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/sourcetest"
	"signalbox.internal/node/internal/connector/websocket"
)

func TestMain(m *testing.M) { sourcetest.Main(m) }

// serve starts a server that runs handle for each connection, and returns its address.
func serve(t *testing.T, handle func(ctx context.Context, c *ws.Conn, r *http.Request)) string {
	t.Helper()
	server := connectortest.Peer(t, func(w http.ResponseWriter, r *http.Request) {
		c, err := ws.Accept(w, r, &ws.AcceptOptions{Subprotocols: []string{"v1"}})
		if err != nil {
			return
		}
		defer c.CloseNow() //nolint:errcheck // the client may have closed it
		c.SetReadLimit(-1)
		handle(t.Context(), c, r)
	})
	return strings.TrimPrefix(server.URL, "http://")
}

// each returns a handler that calls react for every message.
func each(react func(ctx context.Context, c *ws.Conn, kind ws.MessageType, data []byte)) func(context.Context, *ws.Conn, *http.Request) {
	return func(ctx context.Context, c *ws.Conn, _ *http.Request) {
		for {
			kind, data, err := c.Read(ctx)
			if err != nil {
				return
			}
			react(ctx, c, kind, data)
		}
	}
}

func echo(ctx context.Context, c *ws.Conn, kind ws.MessageType, data []byte) {
	_ = c.Write(ctx, kind, data)
}

func spec(address, more string) string {
	return fmt.Sprintf(`{"type":"websocket","url":"ws://%s/feed","allow":["127.0.0.1"]%s}`, address, more)
}

// connect returns a node with the connection "feed".
func connect(t *testing.T, address, more string) *connectortest.Box {
	t.Helper()
	b := connectortest.New(t, websocket.Connector{})
	b.Put(connectortest.Specs{"feed": spec(address, more)})
	return b
}
