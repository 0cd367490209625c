package odb

import (
	"net"
	"net/netip"
	"strconv"
)

// ListenAddress returns the address on which an enabled channel accepts connections; empty if it
// has none of its own.
func ListenAddress(s *ChannelSpec) string {
	listener, ok := s.Settings.(interface{ ListenAddress() string })
	if !ok || !s.Enabled {
		return ""
	}
	return listener.ListenAddress()
}

// AddressesOverlap reports whether two listen addresses cannot both be bound on one host. An
// invalid address overlaps with none.
func AddressesOverlap(a, b string) bool {
	first, second := parseListenAddress(a), parseListenAddress(b)
	if !first.IsValid() || !second.IsValid() || first.Port() != second.Port() {
		return false
	}
	return first.Addr().IsUnspecified() || second.Addr().IsUnspecified() || first.Addr() == second.Addr()
}

// parseListenAddress reads an omitted host as the unspecified address.
func parseListenAddress(address string) netip.AddrPort {
	host, portText, err := net.SplitHostPort(address)
	if err != nil {
		return netip.AddrPort{}
	}
	port, err := strconv.ParseUint(portText, 10, 16)
	if err != nil {
		return netip.AddrPort{}
	}
	if host == "" {
		return netip.AddrPortFrom(netip.IPv6Unspecified(), uint16(port))
	}
	ip, err := netip.ParseAddr(host)
	if err != nil {
		return netip.AddrPort{}
	}
	return netip.AddrPortFrom(ip.Unmap(), uint16(port))
}
