package cluster

import (
	"log/slog"
	"net"
	"testing"

	"github.com/hashicorp/memberlist"

	"signalbox.internal/cluster/clock"
)

// After a handover, packets are already waiting on the socket while memberlist.Create runs.
func TestEchoDuringStartDoesNotCrash(t *testing.T) {
	t.Parallel()
	defer func() {
		if p := recover(); p != nil {
			t.Errorf("panic: %v", p)
		}
	}()
	g := &Gossip{
		cfg:  GossipConfig{Clock: clock.Open(clock.Config{Log: slog.New(slog.DiscardHandler)})},
		seen: map[string]*instance{"peer": {node: memberlist.Node{Name: "peer", Addr: net.IPv4(127, 0, 0, 1)}}},
	}
	g.NotifyMsg(append([]byte{echoMessage, 1}, "peer"...))
}
