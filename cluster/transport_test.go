package cluster

import (
	"context"
	"net"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// A connection that comes while the node ends does not hold up its end.
func TestLateConnectionEnds(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		stop()
		ended := &transport{ctx: ctx, conns: map[net.Conn]struct{}{}}
		ours, theirs := net.Pipe()
		go func() { _, _ = theirs.Write([]byte{packetMark}) }()
		begun := time.Now()
		ended.greet(ours)
		if took := time.Since(begun); took != 0 {
			t.Errorf("it was kept for %s", took)
		}
	})
}
