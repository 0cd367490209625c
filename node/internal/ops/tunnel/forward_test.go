package tunnel

import (
	"net"
	"net/netip"
	"testing"

	"golang.org/x/crypto/ssh"
)

func openedFrom(origin string) []byte {
	return append(ssh.Marshal(forwardRequest{"0.0.0.0", 18183}), ssh.Marshal(forwardRequest{origin, 4711})...)
}

func TestClientAddress(t *testing.T) {
	relay := &net.TCPAddr{IP: net.ParseIP("198.51.100.1"), Port: 22}
	for origin, want := range map[string]string{
		"192.0.2.7": "192.0.2.7:4711", "::ffff:192.0.2.7": "192.0.2.7:4711", "2001:db8::7": "[2001:db8::7]:4711",
		"127.0.0.1": "198.51.100.1:4711", "::1": "198.51.100.1:4711", "UNKNOWN": "", "": "",
	} {
		if got, ok := clientAddress(openedFrom(origin), relay); ok != (want != "") || ok && got.String() != want {
			t.Errorf("%q: got %v, %v, want %q", origin, got, ok, want)
		}
	}
}

func FuzzClientAddress(f *testing.F) {
	f.Add(openedFrom("192.0.2.7"))
	f.Add([]byte{0, 0, 0})
	f.Fuzz(func(t *testing.T, payload []byte) {
		if got, ok := clientAddress(payload, &net.TCPAddr{IP: net.ParseIP("198.51.100.1")}); ok && !got.IsValid() {
			t.Errorf("got %v", got)
		}
	})
}

func TestConnectionLimits(t *testing.T) {
	var c clientCount
	first := netip.MustParseAddr("192.0.2.1")
	for client, want := range []int{maxConnsPerClient, maxConns - maxConnsPerClient, 0} {
		got := 0
		for got <= maxConns && c.add(netip.AddrFrom4([4]byte{192, 0, 2, byte(1 + client)})) {
			got++
		}
		if got != want {
			t.Errorf("client %d got %d connections, want %d", client, got, want)
		}
	}
	if c.remove(first); !c.add(first) {
		t.Error("a closed connection still counts")
	}
}
