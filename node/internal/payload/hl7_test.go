package payload

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestHL7Body(t *testing.T) {
	t.Parallel()
	const one, strict = "MSH|^~\\&\rPID|1|\r", `{"type":"object","properties":{"segments":{}},"additionalProperties":false}`
	for name, tc := range map[string]struct{ body, schema, want string }{
		"exact, typed":      {body: one, schema: `{"properties":{"segments":{},"layout":{}}}`, want: `"layout":`},
		"exact, undeclared": {body: one, schema: strict, want: "hl7_exact requires"},
		"default":           {body: one, want: `{"1":"1"}}]}`},
		"exact":             {body: one, want: `{"1":"1"}}],"layout":`},
		"strict schema":     {body: one, schema: strict, want: `{"1":"1"}}]}`},
		"end mark":          {body: "MSH|^~\\&\rPID|1\x1a", want: `{"1":"1"}}]`},
		"batch of one":      {body: "BHS|^~\\&\r" + one + "BTS|1", want: `{"1":"1"}}]`},
		"wrong count":       {body: "BHS|^~\\&\r" + one + "BTS|2", want: "BTS-1"},
		"two messages":      {body: one + one, want: "file.batch"},
		"two frames":        {body: strings.Repeat("\x0b"+one+"\x1c\r", 2), want: "file.batch"},
	} {
		var r Rules
		r.records.ExactHL7 = strings.HasPrefix(name, "exact")
		got, err := r.Input([]byte(tc.body), Media{Kind: HL7}, json.RawMessage(tc.schema), nil)
		if err != nil {
			got = []byte(err.Error())
		}
		if !strings.Contains(string(got), tc.want) {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
	}
}
