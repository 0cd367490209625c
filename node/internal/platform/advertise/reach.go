// Package advertise knows how a node is reached: by others, by programs of its own box,
// and by which names its certificate has to answer for. It offers [Node].
package advertise

import (
	"net"
	"net/netip"
	"os"

	"signalbox.internal/cluster"
)

// Node is a node that listens.
type Node struct {
	Advertise        string // host by which others reach it; empty: it is found out
	Traffic, Control net.Addr
	TrafficTLS       bool
	// Floating is an address that the node may have for a while. Its certificate is good for it,
	// and nobody is told of it as the node's own. Not valid: there is none.
	Floating netip.Addr
}

// TrafficURL is that of the traffic port, for programs of this box.
func (n Node) TrafficURL() string {
	if n.TrafficTLS {
		return "https://" + fromHere(n.Traffic)
	}
	return "http://" + fromHere(n.Traffic)
}

// ControlURL is that of the control port, for programs of this box.
func (n Node) ControlURL() string { return "https://" + fromHere(n.Control) }

// fromHere turns a listener's address into one that a program of this box can use.
func fromHere(a net.Addr) string {
	host, port, err := net.SplitHostPort(a.String())
	if err != nil {
		return a.String()
	}
	if isEvery(host) {
		host = "127.0.0.1"
	}
	return net.JoinHostPort(host, port)
}

// isEvery reports whether who listens on a host listens on every address of the box.
func isEvery(host string) bool {
	ip := net.ParseIP(host)
	return ip != nil && ip.IsUnspecified()
}

// ForOthers is the host:port by which other boxes reach a listener of the node: the
// advertised host, or the listener's own, or the box's first one.
func (n Node) ForOthers(a net.Addr) string {
	host, port, err := net.SplitHostPort(a.String())
	switch {
	case err != nil:
		return a.String()
	case n.Advertise != "":
		host = n.Advertise
	case isEvery(host):
		host = cluster.OwnAddress(n.Floating)
	}
	return net.JoinHostPort(host, port)
}

// ControlForOthers is the host:port by which other boxes reach the control port.
func (n Node) ControlForOthers() string { return n.ForOthers(n.Control) }

// TrafficForOthers is the host:port by which other boxes reach the traffic port.
func (n Node) TrafficForOthers() string { return n.ForOthers(n.Traffic) }

// IsLocal reports whether no other box can reach the control port.
func (n Node) IsLocal() bool {
	host := n.Advertise
	if host == "" {
		host, _, _ = net.SplitHostPort(n.Control.String())
	}
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}

// CertificateHosts are the names and addresses that the control port is reached by.
func (n Node) CertificateHosts() []string {
	hosts := []string{"localhost", "127.0.0.1", "::1", n.Advertise}
	if name, err := os.Hostname(); err == nil {
		hosts = append(hosts, name)
	}
	if n.Floating.IsValid() {
		hosts = append(hosts, n.Floating.String())
	}
	if host, _, err := net.SplitHostPort(n.Control.String()); err == nil && net.ParseIP(host) != nil && !isEvery(host) {
		return append(hosts, host)
	}
	all, err := net.InterfaceAddrs()
	if err != nil {
		return hosts
	}
	for _, a := range all {
		if own, ok := a.(*net.IPNet); ok && !own.IP.IsLinkLocalUnicast() && !own.IP.IsLoopback() {
			hosts = append(hosts, own.IP.String())
		}
	}
	return hosts
}
