package odb_test

import (
	"slices"
	"strings"
	"testing"

	"signalbox.internal/odb"
)

func TestRedis(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ spec, fault string }{
		"a server":            {`{"addresses":["10.0.0.5"]}`, ""},
		"all":                 {`{"type":"sentinel","addresses":["a","b:26380"],"master":"m","user":"u","password":"p","database":3,"encryption":"tls","tls":{"server_name":"x"}}`, ""},
		"no address":          {`{}`, "/addresses"},
		"no port":             {`{"addresses":["host:none"]}`, `/addresses/0: must be a host and port such as 10.0.0.5:6379, got "host:none"`},
		"two servers":         {`{"addresses":["a","b"]}`, "only the types sentinel and cluster accept more than one"},
		"no master":           {`{"type":"sentinel","addresses":["a"]}`, "/master"},
		"cluster's database":  {`{"type":"cluster","addresses":["a"],"database":1}`, "must be 0 for Redis Cluster"},
		"user alone":          {`{"addresses":["a"],"user":"u"}`, "/password"},
		"certificate alone":   {`{"addresses":["a"],"encryption":"tls","tls":{"cert":"x"}}`, "/tls/key"},
		"no time to connect":  {`{"addresses":["a"],"connect_timeout":"1ms"}`, "/connect_timeout"},
		"TLS without needing": {`{"addresses":["a"],"tls":{"server_name":"x"}}`, "applies only when encryption is tls"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got := strings.Join(faults(t, "redis", tc.spec), "; "); tc.fault == "" && got != "" || !strings.Contains(got, tc.fault) {
				t.Errorf("the faults are %q, not %q", got, tc.fault)
			}
		})
	}
	sentinels := odb.RedisSpec{Type: "sentinel", Addresses: []string{"a", "b:1"}}
	if got := sentinels.Hosts(); !slices.Equal(got, []string{"a:26379", "b:1"}) {
		t.Errorf("hosts are %v", got)
	}
}
