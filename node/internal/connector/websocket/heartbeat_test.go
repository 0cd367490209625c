package websocket_test

import (
	"context"
	"net/http"
	"strings"
	"testing"

	ws "github.com/coder/websocket"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

func TestHeartbeat(t *testing.T) {
	t.Parallel()
	b := connect(t, serve(t, func(ctx context.Context, c *ws.Conn, r *http.Request) {
		var seen []string
		each(func(ctx context.Context, c *ws.Conn, kind ws.MessageType, data []byte) {
			echo(ctx, c, kind, []byte("pong"))
			if seen = append(seen, string(data)); len(seen) == 3 {
				echo(ctx, c, kind, []byte(strings.Join(seen, " ")))
			}
		})(ctx, c, r)
	}), "")
	decode := func(every string) (odb.Spec, error) {
		return odb.Decode("channel", []byte(`{"transport":"websocket","connection":"feed","service":"s","websocket":
			{"subscribe":"all","heartbeat":"ping","heartbeat_reply":"pong","heartbeat_every":"`+every+`"}}`))
	}
	if _, err := decode("0s"); err == nil {
		t.Error("an interval of 0s was accepted")
	}
	decoded, err := decode("100ms")
	if err != nil {
		t.Fatal(err)
	}
	source, release, err := b.Receive(t.Context(), connector.Subscription{Named: odb.Named[*odb.ChannelSpec]{S: decoded.(*odb.ChannelSpec)}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = source.Close(); release() })
	if got := string(next(t, source).Body); got != "all ping ping" {
		t.Errorf("the first delivery is %q", got)
	}
}
