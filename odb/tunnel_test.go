package odb_test

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/odb"
)

func TestTunnelValidation(t *testing.T) {
	fingerprint := "SHA256:" + strings.Repeat("A", 43)
	for name, tc := range map[string]struct {
		field   string
		value   any
		pointer string
	}{
		"IPv6 relay":        {"host", "2001:db8::1", ""},
		"two host keys":     {"host_key", fingerprint + "=, " + fingerprint, ""},
		"public port":       {"remote_address", "0.0.0.0", ""},
		"host with port":    {"host", "relay.example:22", "/host"},
		"no host key":       {"host_key", ",", "/host_key"},
		"short host key":    {"host_key", "SHA256:AAAA", "/host_key"},
		"dynamic port":      {"remote_port", 0, "/remote_port"},
		"name as address":   {"remote_address", "localhost", "/remote_address"},
		"invalid network":   {"allow", []string{"office"}, "/allow/0"},
		"readable key":      {"private_key", map[string]string{"ref": "file:/etc/key"}, "/private_key"},
		"bound to variable": {"host", map[string]string{"var": "relay"}, "/host"},
	} {
		spec := map[string]any{"host": "relay.example", "username": "site7", "private_key": "key", "host_key": fingerprint, "remote_port": 18183}
		spec[tc.field] = tc.value
		text, err := json.Marshal(spec)
		if err != nil {
			t.Fatal(err)
		}
		_, err = odb.Decode("tunnel", text)
		e, invalid := errors.AsType[*odb.Error](err)
		if (err == nil) != (tc.pointer == "") || invalid && !slices.ContainsFunc(e.Faults, func(f odb.Fault) bool { return f.Pointer == tc.pointer }) {
			t.Errorf("%s: got %v, want an error at %q", name, err, tc.pointer)
		}
	}
}
