package config_test

import (
	"strings"
	"testing"

	"signalbox.internal/node/config"
)

func TestFloating(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{ // the address and the interface, or what the error says
		"":                            "invalid Prefix ",
		"10.0.0.100/24":               "10.0.0.100/24 ",
		" 10.0.0.100/24   eth0 ":      "10.0.0.100/24 eth0",
		"fd00::64/64 enp1s0":          "fd00::64/64 enp1s0",
		"10.0.0.100/32 eth0":          "10.0.0.100/32 eth0",
		"10.0.0.100":                  "expected an address with a prefix length",
		"10.0.0.100/24 eth0 eth1":     "expected an address with a prefix length",
		"10.0.0.0/24":                 "which is the network address; expected a host address, such as 10.0.0.1/24",
		"127.0.0.1/8":                 "that can be assigned to a host",
		"fe80::1/64":                  "that can be assigned to a host",
		"::ffff:10.0.0.100/120":       "that can be assigned to a host",
		"10.0.0.100/24; rm -rf / eth": "expected an address with a prefix length",
	} {
		cfg, _, err := config.Load(t.TempDir(), func(key string) (string, bool) { return text, key == "SIGNALBOX_FLOATING_ADDRESS" }, nil)
		address, on := cfg.Floating()
		got := address.String() + " " + on
		if err != nil {
			got = err.Error()
		}
		if got != want && (err == nil || !strings.Contains(got, want)) {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
	_, _, err := config.Load(t.TempDir(), func(key string) (string, bool) {
		return map[string]string{"SIGNALBOX_FLOATING_ADDRESS": "10.0.0.100/24", "SIGNALBOX_ADVERTISE": "10.0.0.100"}[key], true
	}, nil)
	if err == nil || !strings.Contains(err.Error(), "an address that always belongs to this host") {
		t.Errorf("a node that tells others the floating address: %v", err)
	}
}
