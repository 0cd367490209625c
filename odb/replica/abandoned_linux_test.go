package replica

import (
	"bytes"
	"context"
	"io"
	"net"
	"net/http/httptrace"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// A forwarded write that is still in the sender's socket when its caller gives up must not
// arrive after the link has recovered, where it would replace a newer write.
func TestAbandonedWriteIsNotDeliveredLater(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	stalled, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	must(t, err)
	defer stalled.Close()
	var stallNext atomic.Bool
	all := newGroup(t, steady, func(c *Config) {
		if c.ID != "box1" {
			return
		}
		c.Dial = func(ctx context.Context, address string) (net.Conn, error) {
			if stallNext.CompareAndSwap(true, false) {
				address = stalled.Addr().String()
			}
			conn, err := dial(ctx, address)
			return layeredConn{conn}, err
		}
	})
	leader, follower := all[0], all[1]
	fence, err := follower.TakeLease(t.Context(), "source", "holder", time.Hour)
	must(t, err)
	write := func(ctx context.Context, value []byte) error {
		return follower.WriteCursor(ctx, "position", fence, []odb.CursorEntry{{Key: "key", Value: value}})
	}

	follower.client.CloseIdleConnections()
	stallNext.Store(true)
	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{WroteRequest: func(httptrace.WroteRequestInfo) {
		time.AfterFunc(50*time.Millisecond, giveUp) // after the transport has flushed its buffer
	}})
	older := bytes.Repeat([]byte("o"), 400<<10) // more than the receive buffer, less than the send buffer
	if err := write(ctx, older); odb.KindOf(err) != odb.Unavailable {
		t.Fatalf("the stalled write returned %v", err)
	}
	must(t, write(t.Context(), []byte("newer")))

	deliver(t, stalled, leader.address)
	entries, err := follower.ReadCursor(t.Context(), "position", "", 1)
	must(t, err)
	if got := entries[0].Value; string(got) != "newer" {
		t.Errorf("the value is %.10q…, want the newer write", got)
	}
}

// layeredConn hides a TCP connection as a TLS connection does.
type layeredConn struct{ net.Conn }

func (c layeredConn) NetConn() net.Conn { return c.Conn }

// deliver forwards the next connection of l to address, and awaits the response unless it was reset.
func deliver(t *testing.T, l net.Listener, address string) {
	t.Helper()
	from, err := l.Accept()
	must(t, err)
	defer from.Close()
	to, err := dial(t.Context(), address)
	must(t, err)
	defer to.Close()
	must(t, to.SetDeadline(time.Now().Add(testPatience)))
	if _, err := io.Copy(to, from); err == nil {
		_, err = to.Read(make([]byte, 1))
		must(t, err)
	}
}
