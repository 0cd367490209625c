package odb_test

import (
	"strings"
	"testing"
)

func TestCaches(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ spec, fault string }{
		"nothing said":   {`{}`, ""},
		"all":            {`{"keep":"shared","expires":"1h","items":5,"item_size":"1MiB","size":"5MiB"}`, ""},
		"no item":        {`{"item_size":0}`, "/item_size: 0B is out of range; must be between 1B and 4MiB"},
		"large items":    {`{"item_size":"8MiB"}`, "/item_size"},
		"less than one":  {`{"size":"1KiB"}`, "/size: 1KiB is out of range; must be between 64KiB (item_size) and 1GiB"},
		"too much":       {`{"size":"2GiB"}`, "/size"},
		"kept elsewhere": {`{"keep":"disk"}`, "/keep"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			wantFault(t, faults(t, "cache", tc.spec), tc.fault)
		})
	}
}

// wantFault wants one of the faults to contain want, or none when that is empty.
func wantFault(t *testing.T, faults []string, want string) {
	t.Helper()
	if got := strings.Join(faults, "; "); want == "" && got != "" || !strings.Contains(got, want) {
		t.Errorf("the faults are %q, not %q", got, want)
	}
}
