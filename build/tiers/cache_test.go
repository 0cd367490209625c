package main

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

// fakeSuite tests a package: it appends the package's name to a log, and fails if the package has a file named broken.
func fakeSuite(root, log, pkg string) suite {
	output, _ := json.Marshal(event{Action: "output", Package: pkg, Test: "TestIt", Output: testkit.Measured("work", 1, "s").AtMost(2).String() + "\n"})
	end, _ := json.Marshal(event{Action: "pass", Package: pkg, Test: "TestIt"})
	const commands = `printf '%s ' "$1" >>"$2"; test ! -e "$0/$1/broken"; printf '%s\n' "$3" "$4"`
	return suite{
		name:    pkg,
		command: []string{"sh", "-ec", commands, root, pkg, log, string(output), string(end)},
		inputs:  &inputs{packages: []string{"./" + pkg}},
	}
}

func TestSuitesResume(t *testing.T) {
	t.Parallel()
	root, outside := t.TempDir(), t.TempDir()
	log := filepath.Join(outside, "log")
	writeFiles(t, root, map[string]string{
		"a/a_test.go": `import "signalbox.internal/lib"; const page = "../docs/a.md"`,
		"b/b_test.go": `const variable = "SIGNALBOX_TEST_BINARY"`,
		"lib/lib.go":  "",
		"docs/a.md":   "",
	})
	type files = map[string]string
	environ := []string{"SIGNALBOX_TEST_BINARY=" + filepath.Join(root, "build/dev/signalbox")}
	for _, step := range []struct {
		why, want, setting, argument string
		changes                      files
		remove                       string
		fails                        bool
	}{
		{why: "a suite fails", changes: files{"b/broken": ""}, want: "a b ", fails: true},
		{why: "a failure is not reused", want: "b ", fails: true},
		{why: "the run resumes", remove: "b/broken", want: "b "},
		{why: "nothing changed"},
		{why: "unrelated files changed", changes: files{"docs/b.md": "1", "lib/lib_test.go": "1", "a/DESIGN.md": "1"}},
		{why: "another random seed", argument: "-shuffle=2"},
		{why: "a dependency changed", changes: files{"lib/lib.go": "1"}, want: "a "},
		{why: "a page changed", changes: files{"docs/a.md": "1"}, want: "a "},
		{why: "test data changed", changes: files{"b/testdata/x": "1"}, want: "b "},
		{why: "the binary changed", changes: files{"build/dev/signalbox": "1"}, want: "b "},
		{why: "a record is damaged", changes: files{"build/dev/results/bench/a.json": "{"}, want: "a "},
		{why: "a server was installed", changes: files{".tools/mysql-server-9/complete": ""}, want: "a b "},
		{why: "the switch", setting: freshVariable + "=1", want: "a b "},
		{why: "its results are stored"},
		{why: "an explicit seed", setting: testkit.SeedVariable + "=7", want: "a b "},
		{why: "another command", setting: testkit.SeedVariable + "=7", argument: "-short", want: "a b "},
	} {
		writeFiles(t, root, step.changes)
		writeFiles(t, outside, files{"log": ""})
		if step.remove != "" {
			os.Remove(filepath.Join(root, step.remove))
		}
		suites := []suite{fakeSuite(root, log, "a"), fakeSuite(root, log, "b")}
		for i := range suites {
			if step.argument != "" {
				suites[i].command = append(suites[i].command, step.argument)
			}
		}
		var out strings.Builder
		r := &runner{out: &out, cache: newSuiteCache(root, "bench", append([]string{step.setting}, environ...))}
		passed := r.run(t.Context(), "bench", suites)
		if ran, _ := os.ReadFile(log); string(ran) != step.want || passed == step.fails {
			t.Fatalf("%s: %q ran, want %q; passed is %t:\n%s", step.why, ran, step.want, passed, &out)
		}
		reused := 2 - len(strings.Fields(step.want))
		if strings.Count(out.String(), "TestIt (reused from an earlier run)\n  work ") != reused || r.report.cached != reused {
			t.Fatalf("%s: want %d reused rows and results:\n%s", step.why, reused, &out)
		}
	}
}

// cancelAt cancels a context when the runner prints a text.
type cancelAt struct {
	text   string
	cancel context.CancelFunc
}

func (c cancelAt) Write(p []byte) (int, error) {
	if strings.Contains(string(p), c.text) {
		c.cancel()
	}
	return len(p), nil
}

func TestInterruptedTierResumes(t *testing.T) {
	t.Parallel()
	root, log := t.TempDir(), filepath.Join(t.TempDir(), "log")
	suites := []suite{fakeSuite(root, log, "a"), fakeSuite(root, log, "b")}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	cache := newSuiteCache(root, "chaos", nil)
	first := (&runner{out: cancelAt{"==> b", cancel}, cache: cache}).run(ctx, "chaos", suites)
	second := (&runner{out: &strings.Builder{}, cache: cache}).run(t.Context(), "chaos", suites)
	if ran, _ := os.ReadFile(log); first || !second || string(ran) != "a b " {
		t.Errorf("the runs passed: %t and %t; %q ran, want each suite once", first, second, ran)
	}
}

func TestInputsThatChangeDuringASuite(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	s := script(root, "echo changed >input")
	s.name = "changes"
	s.inputs = &inputs{paths: []string{"input"}}
	for range 2 {
		writeFiles(t, root, map[string]string{"input": "original"})
		r := &runner{out: &strings.Builder{}, cache: newSuiteCache(root, "chaos", nil)}
		if !r.run(t.Context(), "chaos", []suite{s}) || r.report.cached != 0 {
			t.Fatalf("the suite failed, or its result was reused for the original input: %+v", r.report)
		}
	}
}

func TestSeedOfUnfinishedRun(t *testing.T) {
	t.Parallel()
	cache := newSuiteCache(t.TempDir(), "chaos", nil)
	expect := func(why, random, want string) {
		t.Helper()
		if got, err := cache.resumeSeed(random); got != want || err != nil {
			t.Errorf("%s: the seed is %q, %v; want %q", why, got, err, want)
		}
	}
	expect("the first run", "1", "1")
	expect("a resumed run", "2", "1")
	cache.finish()
	expect("after a complete run", "3", "3")
	cache.fresh = true
	expect("a fresh run", "4", "4")
}

// The rules that derive inputs from source text work on this repository.
func TestInputsOfRealSuites(t *testing.T) {
	t.Parallel()
	testkit.Sequential(t)
	files, err := readSnapshot(os.DirFS("../.."))
	if err != nil {
		t.Fatal(err)
	}
	const connector = "node/internal/connector/all/all.go"
	for name, c := range map[string]struct {
		inputs     inputs
		has, lacks []string
	}{
		"UI": {
			inputs: inputs{ui: true},
			has:    []string{"frontend/package-lock.json", "docs/development/testing.md", "LICENSE", "node/sdk/typescript/index.ts", "odb/shellword/testdata/windows.json"},
			lacks:  []string{connector},
		},
		"browser": {
			inputs: *browser().inputs,
			has:    []string{connector, "frontend/e2e/run.mjs", "docs/development/testing.md", "app/vault/vault.go", "build/released/3e6959c/mapper/csv.json", "build/testservers/npm.sh"},
			lacks:  []string{"odb/decode_test.go"},
		},
		"databases": {
			inputs: inputs{packages: []string{"./odb/sqldb"}},
			has:    []string{"go.sum", "odb/spec.go", "odb/sqldb/kind_test.go", "build/testservers/npm.sh", "build/plsql/check.js"},
			lacks:  []string{connector, "docs/development/testing.md", "odb/decode_test.go"},
		},
		"the node": {
			inputs: inputs{binaries: []string{"./node/cmd/signalbox"}},
			has:    []string{connector, "node/sdk/python/signalbox/operations.py", "node/sdk/typescript/index.ts"},
			lacks:  []string{"docs/development/testing.md", "frontend/package.json"},
		},
	} {
		used := files.closureOf(c.inputs).files
		for _, file := range c.has {
			if !used[file] {
				t.Errorf("%s: %s is not an input", name, file)
			}
		}
		for _, file := range c.lacks {
			if _, exists := files.text[file]; used[file] || !exists {
				t.Errorf("%s: %s is an input, or does not exist", name, file)
			}
		}
	}
}
