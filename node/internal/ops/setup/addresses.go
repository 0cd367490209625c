package setup

import (
	"net"
	"slices"

	"signalbox.internal/cluster"
)

// maxAddresses keeps a link short enough to copy.
const maxAddresses = 4

// addresses returns the HOST:PORT pairs at which other hosts may reach a listener, the most
// likely one first.
func addresses(listen, advertise string) []string {
	host, port, err := net.SplitHostPort(listen)
	if err != nil {
		return nil
	}
	hosts := []string{advertise, host}
	if host == "" || net.ParseIP(host).IsUnspecified() {
		hosts = append([]string{advertise, cluster.OwnAddress()}, interfaceAddresses()...)
	}
	var out []string
	for _, h := range hosts {
		if a := net.JoinHostPort(h, port); h != "" && !slices.Contains(out, a) {
			out = append(out, a)
		}
	}
	return out[:min(len(out), maxAddresses)]
}

func interfaceAddresses() []string {
	all, err := net.InterfaceAddrs()
	if err != nil {
		return nil
	}
	var out []string
	for _, a := range all {
		if n, ok := a.(*net.IPNet); ok && n.IP.IsGlobalUnicast() {
			out = append(out, n.IP.String())
		}
	}
	return out
}

func urls(addresses []string) []string {
	out := make([]string, len(addresses))
	for i, a := range addresses {
		out[i] = "https://" + a
	}
	return out
}

func portOf(address string) string {
	_, port, _ := net.SplitHostPort(address) //nolint:errcheck // config and net have validated it
	return port
}

func isLoopback(address string) bool {
	host, _, err := net.SplitHostPort(address)
	return err == nil && net.ParseIP(host).IsLoopback()
}
