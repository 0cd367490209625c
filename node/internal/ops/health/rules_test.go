package health

import (
	"slices"
	"testing"

	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb"
)

func TestMatches(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		patterns []string
		want     bool
	}{
		"no pattern":          {nil, true},
		"exact":               {[]string{"orders.create"}, true},
		"prefix only":         {[]string{"orders"}, false},
		"wildcard":            {[]string{"stock.*", "orders.*"}, true},
		"several wildcards":   {[]string{"*der*.*e"}, true},
		"overlapping ends":    {[]string{"orders.c*create"}, false},
		"excluded":            {[]string{"orders.*", "!*.create"}, false},
		"only others omitted": {[]string{"!stock.*"}, true},
	} {
		if got := Matches(tc.patterns, "orders.create"); got != tc.want {
			t.Errorf("%s: got %t, want %t", name, got, tc.want)
		}
	}
}

func TestEveryConditionHasABuiltInRule(t *testing.T) {
	t.Parallel()
	var got, withThreshold []string
	for _, r := range builtIn() {
		got = append(got, r.Condition)
		if r.Unit != "" {
			withThreshold = append(withThreshold, r.Condition)
		}
	}
	fields := odb.Fields(new(odb.AlertSpec))
	for _, pair := range [][2][]string{{got, fields[0].Enum}, {withThreshold, fields[1].WhenIn}} {
		if a, b := slices.Sorted(slices.Values(pair[0])), slices.Sorted(slices.Values(pair[1])); !slices.Equal(a, b) {
			t.Errorf("the built-in rules have %v, the alert kind %v", a, b)
		}
	}
}

func TestSummaryIsBounded(t *testing.T) {
	t.Parallel()
	var h healthapi.ClusterHealth
	for _, rule := range []string{"strict", "lenient"} {
		for i := range maxFindings + 7 {
			h.Findings = append(h.Findings, healthapi.Finding{Rule: rule, Name: plural(int64(i), "service")})
		}
	}
	if s := summarize(h); len(s.Findings) != maxFindings || s.Omitted != 7 || s.Findings[maxFindings-1].Rule != "strict" || h.Findings[len(h.Findings)-1].Rule != "lenient" {
		t.Errorf("got %d findings and %d omitted, want %d and 7 of the first rule, and the input unchanged", len(s.Findings), s.Omitted, maxFindings)
	}
}
