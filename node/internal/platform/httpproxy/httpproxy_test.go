package httpproxy

import (
	"context"
	"net"
	"net/netip"
	"strings"
	"testing"
)

func TestTargetIsChecked(t *testing.T) {
	names := map[string][]string{"public.test": {"8.8.8.8"}, "mixed.test": {"8.8.8.8", "10.0.0.1"}, "allowed.test": {"10.9.0.1"}}
	lookup := func(_ context.Context, _, host string) (found []netip.Addr, err error) {
		for _, a := range names[host] {
			found = append(found, netip.MustParseAddr(a))
		}
		if found == nil {
			err = &net.DNSError{Name: host, Err: "no such host"}
		}
		return found, err
	}
	for name, c := range map[string]struct {
		host      string
		remoteDNS bool
		want      string
	}{
		"public":                   {host: "public.test"},
		"allowed network":          {host: "allowed.test"},
		"one private address":      {host: "mixed.test", want: "10.0.0.1 is not allowed"},
		"private with remote DNS":  {host: "mixed.test", remoteDNS: true, want: "10.0.0.1 is not allowed"},
		"unknown":                  {host: "unknown.test", want: "set proxy.remote_dns"},
		"unknown with remote DNS":  {host: "unknown.test", remoteDNS: true},
		"decimal with remote DNS":  {host: "2130706433", remoteDNS: true, want: "standard notation"},
		"shortened with remoteDNS": {host: "0x7f.1", remoteDNS: true, want: "standard notation"},
	} {
		g := &guard{allow: []netip.Prefix{netip.MustParsePrefix("10.9.0.0/16")}, remoteDNS: c.remoteDNS, lookup: lookup}
		for range 2 { // the second check can use the cache
			err := g.check(t.Context(), c.host)
			if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s: got %v, want %q", name, err, c.want)
			}
		}
	}
}
