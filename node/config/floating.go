package config

import (
	"errors"
	"fmt"
	"net/netip"
	"runtime"
	"strings"
)

// Floating returns the floating address with its network, and the interface that is to have
// it; empty: the one in that network. The address is not valid when none is set.
func (c *Config) Floating() (address netip.Prefix, on string) {
	address, on, _ = parseFloating(c.FloatingAddress)
	return address, on
}

func parseFloating(text string) (address netip.Prefix, on string, err error) {
	words := strings.Fields(text)
	if len(words) == 0 {
		return address, "", nil
	}
	if len(words) <= 2 {
		address, err = netip.ParsePrefix(words[0])
	}
	switch ip := address.Addr(); {
	case len(words) > 2 || err != nil:
		return netip.Prefix{}, "", fmt.Errorf("is %q; expected an address with a prefix length, such as 10.0.0.100/24 or 10.0.0.100/24 eth0", text)
	case !ip.IsGlobalUnicast() || ip.Is4In6():
		return netip.Prefix{}, "", fmt.Errorf("is %q; expected an address that can be assigned to a host, such as 10.0.0.100/24", text)
	case !address.IsSingleIP() && ip == address.Masked().Addr():
		return netip.Prefix{}, "", fmt.Errorf("is %q, which is the network address; expected a host address, such as %s/%d", text, ip.Next(), address.Bits())
	}
	return address, strings.Join(words[1:], ""), nil
}

func checkFloating(text string) error {
	address, _, err := parseFloating(text)
	if err == nil && address.IsValid() && runtime.GOOS != "linux" {
		return errors.New("is set, but floating addresses are supported only on Linux; remove the setting")
	}
	return err
}
