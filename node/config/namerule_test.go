package config

import (
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"
)

// The setup wizard checks the names of nodes and clusters as they are typed.
func TestWizardHasTheSameNameRule(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../frontend/src/screens/setup/nameRule.json")
	if err != nil {
		t.Fatal(err)
	}
	var rule struct{ Pattern string }
	if err := json.Unmarshal(text, &rule); err != nil {
		t.Fatal(err)
	}
	pattern := regexp.MustCompile(rule.Pattern)
	names := []string{"", strings.Repeat("a", maxName), strings.Repeat("a", maxName+1)}
	for r := range rune(0x250) {
		names = append(names, string(r)+"a", "a"+string(r))
	}
	for _, name := range names {
		if got, want := pattern.MatchString(name), checkName(name) == nil; got != want {
			t.Errorf("%q: the wizard accepts it: %t; the node: %t", name, got, want)
		}
	}
}
