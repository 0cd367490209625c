package floating

import (
	"fmt"
	"net"
	"net/netip"
)

// nic is the network interface that the floating address is assigned to.
type nic struct {
	*net.Interface
	// address is the floating address. If the interface already has an address in the same network, the
	// prefix length is /32 or /128 instead of the configured one. This prevents the floating address from
	// becoming the primary address, on which the interface's other addresses depend, or the source address
	// of the host's own connections.
	address netip.Prefix
}

// findNIC returns the named interface or, if name is empty, the interface that is in the network of
// address.
func findNIC(address netip.Prefix, name string) (nic, error) {
	all, err := net.Interfaces()
	if err != nil {
		return nic{}, fmt.Errorf("list network interfaces: %w", err)
	}
	for i := range all {
		candidate := &all[i]
		inside := inNetwork(candidate, address)
		matches := name == candidate.Name || name == "" && inside
		switch {
		case !matches || candidate.Flags&net.FlagLoopback != 0:
			continue
		case candidate.Flags&net.FlagUp == 0 || candidate.Flags&net.FlagRunning == 0:
			return nic{}, fmt.Errorf("the interface %s has no link; check its cable", candidate.Name)
		case inside:
			address = netip.PrefixFrom(address.Addr(), address.Addr().BitLen())
		}
		return nic{candidate, address}, nil
	}
	if name != "" {
		return nic{}, fmt.Errorf("the interface %s in floating_address does not exist on this host", name)
	}
	return nic{}, fmt.Errorf("no interface on this host is in the network %s; to use the address anyway, add an interface name to floating_address", address.Masked())
}

// inNetwork reports whether iface has an IP address that is in the network of address, other than
// address itself.
func inNetwork(iface *net.Interface, address netip.Prefix) bool {
	own, err := iface.Addrs()
	if err != nil {
		return false
	}
	for _, a := range own {
		n, ok := a.(*net.IPNet)
		if !ok {
			continue
		}
		if ip, ok := netip.AddrFromSlice(n.IP); ok && ip.Unmap() != address.Addr() && address.Contains(ip.Unmap()) {
			return true
		}
	}
	return false
}
