package connectortest

import (
	"context"
	"net"
	"net/netip"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/service"
)

// The scale of slow links: a payload takes twice the timeout.
const (
	SlowPayload = 4 << 20
	SlowTimeout = "2s"
	slowRate    = 1 << 20 // bytes per second, for each connection and direction
)

// SlowLink is a kind of link.
type SlowLink struct {
	Stalls bool // a connection stops in the middle of a payload
}

// Port starts a throttling proxy to target, and returns its port.
func (l SlowLink) Port(t testing.TB, target string) int {
	t.Helper()
	address := ServeConns(t, nil, func(near net.Conn) {
		far, err := new(net.Dialer).DialContext(t.Context(), "tcp", target)
		if err != nil {
			return
		}
		done := make(chan struct{})
		go func() {
			defer close(done)
			l.forward(t.Context(), near, far)
		}()
		l.forward(t.Context(), far, near)
		<-done
	})
	return int(netip.MustParseAddrPort(address).Port())
}

// forward copies one direction, and then closes both connections.
func (l SlowLink) forward(ctx context.Context, to, from net.Conn) {
	const piece = 32 << 10
	defer to.Close()   //nolint:errcheck // the other direction may have closed it
	defer from.Close() //nolint:errcheck // likewise
	if tcp, ok := from.(*net.TCPConn); ok {
		_ = tcp.SetReadBuffer(4 * piece) // or the kernel would accept the payload at once
	}
	buffer := make([]byte, piece)
	for total := 0; !l.Stalls || total < SlowPayload/4; {
		n, err := from.Read(buffer)
		if _, failed := to.Write(buffer[:n]); err != nil || failed != nil {
			return
		}
		total += n
		<-time.After(time.Duration(n) * time.Second / slowRate)
	}
	<-ctx.Done()
}

// CheckSlowLinks runs a call that transfers [SlowPayload] bytes with the timeout [SlowTimeout]. It must finish
// unless the link stalls or the caller's deadline passes.
func CheckSlowLinks(t *testing.T, call func(ctx context.Context, t *testing.T, link SlowLink) *service.Error) {
	t.Helper()
	testkit.Needs(t, testkit.Integration)
	const transferTime = SlowPayload / slowRate * time.Second // at least
	for name, c := range map[string]struct {
		link     SlowLink
		deadline time.Duration
		finishes bool
	}{
		"slow":     {deadline: time.Minute, finishes: true},
		"stalled":  {deadline: time.Minute, link: SlowLink{Stalls: true}},
		"deadline": {deadline: transferTime * 3 / 4},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx, cancel := context.WithTimeout(t.Context(), c.deadline)
			defer cancel()
			err := call(ctx, t, c.link)
			if (err == nil) != c.finishes {
				t.Errorf("got the error %v, want the call to finish: %t", err, c.finishes)
			}
			if got, want := ctx.Err() != nil, c.deadline < transferTime; got != want {
				t.Errorf("the caller's deadline has ended the call: got %t, want %t; the error is %v", got, want, err)
			}
		})
	}
}
