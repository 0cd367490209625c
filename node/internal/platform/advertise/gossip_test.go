package advertise_test

import (
	"net"
	"testing"

	"signalbox.internal/node/internal/platform/advertise"
)

func TestGossipAnnouncesAnAddress(t *testing.T) {
	t.Parallel()
	every, one := &net.TCPAddr{IP: net.IPv4zero, Port: 7946}, &net.TCPAddr{IP: net.IPv4(192, 0, 2, 7), Port: 7946}
	for _, tc := range []struct {
		advertise string
		listener  net.Addr
		want      string
	}{
		{"192.0.2.9", one, "192.0.2.9:7946"},
		{"localhost", every, "127.0.0.1:7946"},
		{"localhost", one, "192.0.2.7:7946"},
	} {
		n := advertise.Node{Advertise: tc.advertise}
		if got := n.Gossip(t.Context(), tc.listener); got != tc.want {
			t.Errorf("advertise %s, listener %s: got %s, want %s", tc.advertise, tc.listener, got, tc.want)
		}
	}
}
