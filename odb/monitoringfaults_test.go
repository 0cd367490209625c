package odb_test

import (
	"strings"
	"testing"
)

func TestMonitoring(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ spec, fault string }{
		"nothing said":     {`{}`, ""},
		"all":              {`{"slow":"2s","zone":"Europe/Warsaw","messages":{"keep":"all","size":"1GiB","redact":["password"]},"logs":{"levels":{"mesh":"debug"}},"traces":{"endpoint":"http://127.0.0.1:4318/v1/traces","headers":{"Authorization":"Bearer x"}}}`, ""},
		"no such zone":     {`{"zone":"Europe/Warszawa"}`, "/zone"},
		"no room":          {`{"messages":{"size":"4KiB"}}`, "/messages/size: must be at least 1MiB, got 4KiB"},
		"no room for logs": {`{"logs":{"size":0}}`, "/logs/size"},
		"no such level":    {`{"logs":{"levels":{"mesh":"loud"}}}`, `/logs/levels/mesh: must be debug, info, warn or error, got "loud"`},
		"no address":       {`{"traces":{"endpoint":"collector:4318"}}`, "/traces/endpoint"},
		"no network":       {`{"traces":{"allow":["10.0.0.0/99"]}}`, "/traces/allow/0"},
		"no certificate":   {`{"traces":{"ca":"x"}}`, "/traces/ca: contains no PEM certificate"},
		"password in it":   {`{"traces":{"endpoint":"https://me:secret@collector.example/"}}`, "put credentials in headers"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got := strings.Join(faults(t, "monitoring", tc.spec), "; "); tc.fault == "" && got != "" || !strings.Contains(got, tc.fault) {
				t.Errorf("the faults are %q, not %q", got, tc.fault)
			}
		})
	}
}
