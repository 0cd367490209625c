package state_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/internal/runtime/state"
	"signalbox.internal/node/sdk"
)

const countries = `
kind: dictionary
name: countries
spec:
  table: |
    erp,shop,bank
    PL,Poland,
    PL,,616
    POL,Poland,616
    007,Łódź,
---
kind: dictionary
name: loose
spec: {ignore_case: true, table: "a;b\nStraße;x\n"}
`

func TestTranslate(t *testing.T) {
	t.Parallel()
	r := newRig(t, countries)
	r.do(func(c *sdk.Ctx) {
		for _, tc := range []struct{ dictionary, from, to, code, want, fault string }{
			{"countries", "erp", "shop", "PL", "Poland", ""},
			{"countries", "erp", "bank", "PL", "616", ""}, // the first line that has both
			{"countries", "shop", "erp", " Poland ", "PL", ""},
			{"countries", "erp", "shop", "007", "Łódź", ""},
			{"countries", "shop", "erp", "Ło\u0301dz\u0301", "007", ""},
			{"countries", "erp", "shop", "7", "", "dictionary.code"},
			{"countries", "erp", "bank", "007", "", "dictionary.code"},
			{"countries", "erp", "shop", "pl", "", "dictionary.code"},
			{"countries", "erp", "web", "PL", "", "dictionary.system"},
			{"loose", "a", "b", "STRASSE", "x", ""},
			{"nowhere", "a", "b", "x", "", "dictionary.not_found"},
		} {
			if got, err := c.Translate(tc.dictionary, tc.from, tc.to, tc.code); got != tc.want || code(err) != tc.fault {
				t.Errorf("%s of %s for %s in %s is %q, %v; want %q, %q", tc.code, tc.from, tc.to, tc.dictionary, got, err, tc.want, tc.fault)
			}
		}
		var v any
		args := map[string]any{"dictionary": "countries", "from": "erp", "to": "shop", "code": "XX", "default": nil}
		if err := c.Host("dictionary.translate", args, &v); err != nil || v != nil {
			t.Errorf("with null for what is not there: %v, %v", v, err)
		}
	})
}

// A dictionary of the largest size is ready at once, and translates as fast as a small one.
func BenchmarkTranslate(b *testing.B) {
	for _, lines := range []int{2_000, 40_000} {
		b.Run(fmt.Sprint(lines, " lines"), func(b *testing.B) {
			var table strings.Builder
			table.WriteString("erp,shop\n")
			for i := range lines {
				fmt.Fprintf(&table, "%d,article-%d\n", i, i)
			}
			begun := time.Now()
			translate := good(state.Translator(table.String()))(b)
			if code, there, err := translate("erp", "shop", "7"); code != "article-7" || !there || err != nil {
				b.Errorf("translated is %q, %v", code, err)
			}
			ready := time.Since(begun)
			for n := 0; b.Loop(); n++ {
				if _, there, err := translate("erp", "shop", strconv.Itoa(n%lines)); !there || err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(ready.Microseconds())/1000, "ms/ready")
		})
	}
}
