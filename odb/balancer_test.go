package odb_test

import (
	"strings"
	"testing"

	"signalbox.internal/odb"
)

func TestBalancers(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		kind, spec string
		want       string // in the error; empty: it is good
	}{
		"all":                   {"balancer", `{"policy":"cookie","policy_key":"session","max_per_source":10,"check_every":"2s","check_timeout":"1s"}`, ""},
		"local first":           {"balancer", `{"policy":"random","local_first":false}`, ""},
		"always somewhere else": {"balancer", `{"policy":"address","local_first":true}`, "/local_first: local_first applies only when policy is"},
		"no key":                {"balancer", `{"policy":"header"}`, "/policy_key"},
		"a key for nothing":     {"balancer", `{"policy_key":"X-Customer"}`, "/policy_key"},
		"no name of a header":   {"balancer", `{"policy":"header","policy_key":"X Customer"}`, "must be a header or cookie name"},
		"no pause":              {"balancer", `{"check_every":"0s"}`, "/check_every: 0s is out of range; must be between 50ms and 1m"},
		"endless check":         {"balancer", `{"check_timeout":"2m"}`, "/check_timeout"},
		"channel":               {"channel", `{"path":"/a","service":"s","balancing":{"policy":"header","policy_key":"X-Customer","priority":"high","repeat":true}}`, ""},
		"channel without key":   {"channel", `{"path":"/a","service":"s","balancing":{"policy":"cookie"}}`, "/balancing/policy_key"},
		"channel with bad key":  {"channel", `{"path":"/a","service":"s","balancing":{"policy":"cookie","policy_key":"a;b"}}`, "/balancing/policy_key"},
		"urgent":                {"channel", `{"path":"/a","service":"s","balancing":{"priority":"urgent"}}`, "/balancing/priority"},
		"files":                 {"channel", `{"transport":"file","connection":"c","service":"s","balancing":{"priority":"high"}}`, "/balancing"},
	} {
		_, err := odb.Decode(tc.kind, []byte(tc.spec))
		if (err == nil) != (tc.want == "") || err != nil && !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: %v, want %q", name, err, tc.want)
		}
	}
}
