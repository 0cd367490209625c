package python_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/internal/runtime/engine/python"
)

func TestKit(t *testing.T) {
	t.Parallel()
	src := testdata(t, "calls.py", "state.py", "test_kit.py", "conversions.py", "test_plain.py", "test_realistic.py", "test_workflows.py")
	src.Files["tests/broken_test.py"] = []byte("\nimport no_such_module  # imports\n")
	src.Files["conftest.py"] = []byte("import signalbox, not_installed\n")
	report, err := newRig(t, python.Config{}).Test(t.Context(), src, engine.TestOptions{Timeout: testkit.Patience})
	if err != nil {
		t.Fatal(err)
	}
	failures := map[string]string{
		"Kit > test_bad_subtest":      placeOf(t, src, "subtest") + " 1 != 2 (n=2)",
		"test_bad_assert":             placeOf(t, src, "asserts") + " failed: assert 1 + 1 == 3  # asserts\nleft:  2\nright: 3 [info before]",
		"TestPlain > test_bad_method": placeOf(t, src, "plain"),
		"Generates > test_bad_yield":  "contains yield",
		"test_bad_generator":          "contains yield",
		"test_bad_fixture":            "requires tmp_path, but pytest fixtures",
		"test_bad_output":             "does not match the schema\n/amount: must",
		"test_bad_exit":               "exit status 4",
		"(top level)":                 placeOf(t, src, "imports") + " the module no_such_module is not installed",
	}
	for _, r := range report.Tests {
		got := ""
		if r.Error != nil {
			got = fmt.Sprintf("%s:%d %s %s", r.Error.File, r.Error.Line, r.Error.Message, r.Log)
		}
		if want := failures[r.Name]; !strings.Contains(got, want) || r.OK != (want == "") {
			t.Errorf("%s: got %q, want %q", r.Name, got, want)
		}
	}
	if report.Failed != len(failures) || report.Skipped != 1 || report.Passed < 8 {
		t.Errorf("%d passed, %d failed, %d skipped", report.Passed, report.Failed, report.Skipped)
	}
}

func TestTestTimeoutAndFilter(t *testing.T) {
	t.Parallel()
	src := source("a.py", bystander, "test_a.py", "def test_loop():\n  while True: pass\ndef test_other(): pass")
	report, err := newRig(t, python.Config{}).Test(t.Context(), src, engine.TestOptions{Timeout: 100 * time.Millisecond, Filter: "loop"})
	if err != nil || len(report.Tests) != 1 || report.Failed != 1 || report.Tests[0].Error.Message != "the test took longer than 100ms" {
		t.Errorf("got %+v, %v", report, err)
	}
}
