package advertise_test

import (
	"net"
	"slices"
	"testing"

	"signalbox.internal/node/internal/platform/advertise"
)

func at(host string, port int) net.Addr { return &net.TCPAddr{IP: net.ParseIP(host), Port: port} }

func TestNode(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		node             advertise.Node
		traffic, control string // URLs on the box
		others           string // control port for others; empty: that of the box
		local            bool
	}{
		"loopback": {
			node: advertise.Node{Traffic: at("127.0.0.1", 80), Control: at("127.0.0.1", 81)}, traffic: "http://127.0.0.1:80", control: "https://127.0.0.1:81",
			others: "127.0.0.1:81", local: true,
		},
		"all addresses": {
			node: advertise.Node{Traffic: at("::", 80), Control: at("0.0.0.0", 81), TrafficTLS: true}, traffic: "https://127.0.0.1:80", control: "https://127.0.0.1:81",
		},
		"one address": {
			node: advertise.Node{Traffic: at("10.0.0.5", 80), Control: at("fd00::5", 81)}, traffic: "http://10.0.0.5:80", control: "https://[fd00::5]:81",
			others: "[fd00::5]:81",
		},
		"advertised": {
			node: advertise.Node{Advertise: "box.example", Traffic: at("127.0.0.1", 80), Control: at("127.0.0.1", 81)}, traffic: "http://127.0.0.1:80", control: "https://127.0.0.1:81",
			others: "box.example:81",
		},
	} {
		n := tc.node
		if n.TrafficURL() != tc.traffic || n.ControlURL() != tc.control || n.IsLocal() != tc.local {
			t.Errorf("%s: %s, %s, local: %v", name, n.TrafficURL(), n.ControlURL(), n.IsLocal())
		}
		if got := n.ControlForOthers(); tc.others != "" && got != tc.others {
			t.Errorf("%s: others reach it at %s, want %s", name, got, tc.others)
		}
		host, _, _ := net.SplitHostPort(n.ControlForOthers())
		if hosts := n.CertificateHosts(); net.ParseIP(host) != nil && tc.others != "" && !slices.Contains(hosts, host) || !slices.Contains(hosts, n.Advertise) {
			t.Errorf("%s: its certificate is for %v, not for %s", name, hosts, host)
		}
	}
}
