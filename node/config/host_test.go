package config

import (
	"strings"
	"testing"
)

func TestCheckHost(t *testing.T) {
	t.Parallel()
	for _, host := range []string{"", "10.0.0.7", "fd00::7", "localhost", "node-1", "app_node_1", "3f2a9c", "esb-0.esb.default.svc"} {
		if err := checkHost(host); err != nil {
			t.Errorf("%q %v", host, err)
		}
	}
	for _, host := range []string{"10.0.0.256", "10.0.7", "node-1:8183", "[fd00::7]", "https://node-1", "node 1", "a..b", "-a", "a\n", strings.Repeat("a.", 100) + "a"} {
		if checkHost(host) == nil {
			t.Errorf("%q is accepted", host)
		}
	}
}
