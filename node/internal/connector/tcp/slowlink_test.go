package tcp_test

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"strings"
	"testing"

	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/service"
)

func TestSlowLinks(t *testing.T) {
	t.Parallel()
	payload := strings.Repeat("x", connectortest.SlowPayload)
	connectortest.CheckSlowLinks(t, func(ctx context.Context, t *testing.T, link connectortest.SlowLink) *service.Error {
		t.Helper()
		server := connectortest.ServeConns(t, nil, func(c net.Conn) {
			if line, _ := bufio.NewReader(c).ReadString('\n'); line == payload+"\n" {
				_, _ = c.Write([]byte("complete\n"))
			}
		})
		b := connect(t, fmt.Sprintf("127.0.0.1:%d", link.Port(t, server)),
			fmt.Sprintf(`,"tcp":{"framing":"line"},"timeout":%q`, connectortest.SlowTimeout))
		_, err := b.Do(ctx, "tcp.request", `{"connection":"peer","text":"`+payload+`"}`)
		return err
	})
}
