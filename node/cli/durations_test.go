package cli

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/pflag"
)

var mentionsTime = regexp.MustCompile(`\b(duration|period|this time|time range)\b`)

// Flags of type duration accept the shared grammar. Commands parse the other flags for times
// themselves, so those must appear in durations.txtar, which runs them against a node.
func TestEveryFlagUsesTheSharedGrammar(t *testing.T) {
	script, err := os.ReadFile("testdata/script/durations.txtar")
	if err != nil {
		t.Fatal(err)
	}
	durations := 0
	for path, cmd := range commands(newRoot(testApp())) {
		cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
			switch f.Value.Type() {
			case "duration":
				durations++
				for text, want := range map[string]string{"90s": "1m30s", "7d": "168h0m0s", "1 week 1.5h": "169h30m0s", "-1s": "-1s"} {
					if err := f.Value.Set(text); err != nil || f.Value.String() != want {
						t.Errorf("%s --%s %s is %s, %v, want %s", path, f.Name, text, f.Value, err, want)
					}
				}
				if err := f.Value.Set("1M"); err == nil || !strings.Contains(err.Error(), "minutes or months") {
					t.Errorf("%s --%s 1M returned %v, want an explanation", path, f.Name, err)
				}
			case "string":
				tried := regexp.MustCompile(`(?m)^exec ` + path + ` .*--` + f.Name + ` \d+[dw]\b`)
				if mentionsTime.MatchString(f.Usage) && f.Name != "compare" && !tried.Match(script) {
					t.Errorf("durations.txtar does not run %s with --%s in days", path, f.Name)
				}
			}
		})
	}
	if durations == 0 {
		t.Error("found no duration flags")
	}
}
