package advertise_test

import (
	"net"
	"net/netip"
	"slices"
	"testing"

	"signalbox.internal/node/internal/platform/advertise"
)

// The floating address is in the certificate, and others are not told of it, also when it is
// the first address of the box.
func TestFloating(t *testing.T) {
	t.Parallel()
	n := advertise.Node{Traffic: at("::", 80), Control: at("10.0.0.5", 81), Floating: netip.MustParseAddr("10.0.0.100")}
	if hosts := n.CertificateHosts(); !slices.Contains(hosts, "10.0.0.100") {
		t.Errorf("its certificate is for %v", hosts)
	}
	first, _, _ := net.SplitHostPort(n.TrafficForOthers())
	n.Floating = netip.MustParseAddr(first)
	if first != "127.0.0.1" && n.TrafficForOthers() == net.JoinHostPort(first, "80") {
		t.Errorf("others are told of %s", first)
	}
}
