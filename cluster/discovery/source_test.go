package discovery

import "testing"

func TestPreferredSource(t *testing.T) {
	for name, tc := range map[string]struct{ known, next, want string }{
		"first":                   {"", "fe80::1", "fe80::1"},
		"link-local after IPv4":   {"10.0.0.5", "fe80::1", "10.0.0.5"},
		"IPv4 after link-local":   {"fe80::1", "10.0.0.5", "10.0.0.5"},
		"loopback after IPv4":     {"10.0.0.5", "127.0.0.1", "10.0.0.5"},
		"link-local and loopback": {"127.0.0.1", "fe80::1", "127.0.0.1"},
		"changed address":         {"10.0.0.5", "10.0.0.6", "10.0.0.6"},
	} {
		if got := preferredSource(tc.known, tc.next); got != tc.want {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
	}
}
