package main

import (
	"fmt"
	"strings"
	"testing"
)

func TestSlowTestsAreReported(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		tier            string
		tests           int // that take 1 s, 2 s and so on
		listed, tooSlow int
	}{
		"few unit tests":   {"unit", 12, 10, 2},
		"many unit tests":  {"unit", 45, 0, 35},
		"integration tier": {"integration", 45, slowestShown, 0},
	} {
		var events strings.Builder
		for i := 1; i <= c.tests; i++ {
			fmt.Fprintf(&events, `{"Action":"pass","Package":"p","Test":"Test%d","Elapsed":%[1]d}`+"\n", i)
		}
		var out strings.Builder
		passed := (&runner{out: &out}).run(t.Context(), c.tier, []suite{{name: "p", command: []string{"echo", events.String()}}})
		listed, tooSlow := strings.Count(out.String(), "slow  "), strings.Count(out.String(), "SLOW  ")
		if !passed || listed != c.listed || tooSlow != c.tooSlow || !strings.Contains(out.String(), fmt.Sprintf("  p Test%d (", c.tests)) {
			t.Errorf("%s: passed is %t; want %d slow and %d SLOW tests:\n%s", name, passed, c.listed, c.tooSlow, &out)
		}
	}
}
