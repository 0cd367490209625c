package model

import (
	"net"
	"net/netip"
)

// LoopbackPort returns the port of a listen address, and whether only its own host can connect to it.
func LoopbackPort(address string) (port string, isLoopback bool) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return "", false
	}
	ip, err := netip.ParseAddr(host)
	return port, host == "localhost" || err == nil && ip.IsLoopback()
}
