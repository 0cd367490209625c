package security

import (
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// A definition that cannot be applied is reported by every Apply, but logged only when the
// reason first appears or changes.
func TestApplyLogsEachReasonOnce(t *testing.T) {
	t.Parallel()
	h := newHarness(t)
	h.env["GOOD"] = "key-12345678"
	steps := []struct {
		name, variable     string
		problems, warnings int // warnings is cumulative
	}{
		{"first failure", "NOPE", 1, 1},
		{"different reason", "OTHER", 1, 2},
		{"recovery", "GOOD", 0, 2},
		{"same reason after recovery", "OTHER", 1, 3},
		{"different reason while the previous key is active", "NOPE", 1, 4},
	}
	for _, step := range steps {
		snap := snapshot(t, def("partner", `{"type":"apikey","key":{"ref":"env:`+step.variable+`"}}`))
		for range 3 {
			if problems := h.Apply(t.Context(), snap); len(problems) != step.problems {
				t.Fatalf("%s: problems = %+v, want %d", step.name, problems, step.problems)
			}
		}
		if got := strings.Count(h.logged.String(), "cannot apply credential"); got != step.warnings {
			t.Fatalf("%s: %d warnings, want %d:\n%s", step.name, got, step.warnings, h.logged.String())
		}
	}
}

// If the first load fails, the warning must not claim that previous keys are in use.
func TestFirstKeyLoadWarning(t *testing.T) {
	t.Parallel()
	h := newHarness(t)
	missing := strconv.Quote(filepath.Join(t.TempDir(), "jwks.json"))
	h.Apply(t.Context(), snapshot(t, def("login", `{"type":"jwt","algorithms":["ES256"],"jwks_file":`+missing+`}`)))
	if log := h.logged.String(); !strings.Contains(log, "cannot load token verification keys") || strings.Contains(log, "previous keys") {
		t.Errorf("log = %s, want a warning about the first load only", log)
	}
}
