package advertise

import (
	"context"
	"net"
	"slices"
	"time"
)

// lookupTimeout limits the delay that a DNS server can add to the start of a node.
const lookupTimeout = 2 * time.Second

// Gossip returns the IP address and port that the gossip protocol announces for listener a, because
// it cannot carry names. An advertised name selects among the host's own addresses. Other results of
// the lookup are ignored: after a container has moved, DNS can still return its previous address.
func (n Node) Gossip(ctx context.Context, a net.Addr) string {
	name := n.Advertise
	if name == "" || net.ParseIP(name) != nil {
		return n.ForOthers(a)
	}
	n.Advertise = ""
	host, port, err := net.SplitHostPort(a.String())
	if err != nil || !isEvery(host) {
		return n.ForOthers(a)
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	own, _ := net.InterfaceAddrs()                               // on failure, the default address is used
	resolved, _ := net.DefaultResolver.LookupIP(ctx, "ip", name) //nolint:errcheck // as above
	for _, address := range own {
		ip, ok := address.(*net.IPNet)
		if ok && slices.ContainsFunc(resolved, ip.IP.Equal) && !ip.IP.Equal(n.Floating.AsSlice()) {
			return net.JoinHostPort(ip.IP.String(), port)
		}
	}
	return n.ForOthers(a)
}
