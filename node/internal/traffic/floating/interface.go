package floating

import (
	"fmt"
	"net"
	"net/netip"
)

// card is the interface that has the address, or is to have it.
type card struct {
	*net.Interface
	// address is what goes on it: with the prefix of the settings, or of a single address where
	// the interface is in that network anyway. So it is never the one that the kernel's other
	// addresses there depend on, nor the one that the box's own connections come from.
	address netip.Prefix
}

// find looks for the interface to have an address: that of a name or, when that is empty,
// the one that is in its network.
func find(address netip.Prefix, name string) (card, error) {
	all, err := net.Interfaces()
	if err != nil {
		return card{}, fmt.Errorf("list network interfaces: %w", err)
	}
	for i := range all {
		one := &all[i]
		inside := isIn(one, address)
		isIt := name == one.Name || name == "" && inside
		switch {
		case !isIt || one.Flags&net.FlagLoopback != 0:
			continue
		case one.Flags&net.FlagUp == 0 || one.Flags&net.FlagRunning == 0:
			return card{}, fmt.Errorf("the interface %s has no link; check its cable", one.Name)
		case inside:
			address = netip.PrefixFrom(address.Addr(), address.Addr().BitLen())
		}
		return card{one, address}, nil
	}
	if name != "" {
		return card{}, fmt.Errorf("the interface %s in floating_address does not exist on this host", name)
	}
	return card{}, fmt.Errorf("no interface on this host is in the network %s; to use the address anyway, add an interface name to floating_address", address.Masked())
}

// isIn reports whether an interface has an address of its own in the network of another one.
func isIn(one *net.Interface, address netip.Prefix) bool {
	own, err := one.Addrs()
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
