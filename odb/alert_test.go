package odb

import (
	"strings"
	"testing"
)

func TestAlertSpec(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ spec, fault string }{
		"minimal":            {`{"condition":"node_down"}`, ""},
		"complete":           {`{"condition":"error_rate","threshold":0.5,"for":"5m","severity":"critical","objects":["a.*","!a.b"],"notify":false}`, ""},
		"no condition":       {`{}`, "/condition"},
		"unused threshold":   {`{"condition":"node_down","threshold":2}`, "/threshold"},
		"negative threshold": {`{"condition":"backlog","threshold":-1}`, "the minimum is 0"},
		"over 100 percent":   {`{"condition":"disk","threshold":101}`, "between 0 and 100"},
		"long delay":         {`{"condition":"disk","for":"31d"}`, "at most 30d"},
		"empty pattern":      {`{"condition":"disk","objects":["!"]}`, "/objects/0"},
		"kind in a pattern":  {`{"condition":"job_failed","objects":["job/a"]}`, "without its kind"},
		"too many patterns":  {`{"condition":"disk","objects":[` + strings.Repeat(`"a",`, 100) + `"a"]}`, "at most 100"},
	} {
		_, err := Decode("alert", []byte(tc.spec))
		if (err == nil) != (tc.fault == "") || err != nil && !strings.Contains(err.Error(), tc.fault) {
			t.Errorf("%s: got %v, want %q", name, err, tc.fault)
		}
	}
}
