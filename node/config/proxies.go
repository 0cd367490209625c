package config

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"signalbox.internal/odb"
)

// Proxies returns a function that says which peers begin a connection to the traffic port
// with a header of the PROXY protocol; nil when none does.
func (c *Config) Proxies() func(netip.Addr) bool {
	all, err := parseProxies(c.ProxyProtocol)
	if err != nil || len(all) == 0 {
		return nil
	}
	return func(peer netip.Addr) bool {
		return slices.ContainsFunc(all, func(p netip.Prefix) bool { return p.Contains(peer.Unmap()) })
	}
}

func parseProxies(text string) ([]netip.Prefix, error) {
	var all []netip.Prefix
	for one := range strings.SplitSeq(text, ",") {
		if one = strings.TrimSpace(one); one == "" {
			continue
		}
		p, err := odb.ParsePrefix(one)
		if err != nil {
			return nil, fmt.Errorf("contains %q; expected a comma-separated list of IP addresses or networks, such as 10.1.0.0/16", one)
		}
		all = append(all, p)
	}
	return all, nil
}

func checkProxies(text string) error {
	_, err := parseProxies(text)
	return err
}
