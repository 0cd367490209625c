package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// writeFiles dates the files back, because Go caches no test that reads a file from the last two seconds.
func writeFiles(t *testing.T, root string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		name = filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(name, time.Time{}, time.Now().Add(-time.Hour)); err != nil {
			t.Fatal(err)
		}
	}
}

// tinyModule has one package for each kind of input, and a copy of testkit's mechanism.
func tinyModule(t *testing.T) string {
	t.Helper()
	kit, err := os.ReadFile("../testkit/inputs.go")
	if err != nil {
		t.Fatal(err)
	}
	test := func(body string) string {
		return `package p
			import ("os"; "os/exec"; "testing"; "tiny/testkit")
			var _, _ = os.Args, testkit.Uses
			func child(t *testing.T, script string) {
				if out, err := exec.Command("sh", "-c", script).CombinedOutput(); err != nil { t.Fatal(err, string(out)) }
			}
			` + body
	}
	root := t.TempDir()
	writeFiles(t, root, map[string]string{
		"go.mod":                   "module tiny\ngo 1.27\n",
		"testkit/inputs.go":        string(kit),
		"cmd/main.go":              "package main\nfunc main() { println(1) }",
		"python/sdk/a.py":          "1",
		"docs/page.md":             "1",
		"fixture/testdata/a/b.txt": "1",
		"binary/p_test.go":         test(`func TestIt(t *testing.T) { testkit.Uses(t, "../bin/node"); child(t, "../bin/node") }`),
		"sources/p_test.go":        test(`func TestIt(t *testing.T) { testkit.UsesSources(t); child(t, "go list ../cmd") }`),
		"sdk/p_test.go":            test(`func TestIt(t *testing.T) { testkit.Uses(t, "../python"); child(t, "cat ../python/sdk/*") }`),
		"fixture/p_test.go":        test(`func TestIt(t *testing.T) { testkit.Uses(t, "testdata"); child(t, "cat testdata/a/*") }`),
		"manual/p_test.go":         test(`func TestIt(t *testing.T) { t.TempDir(); os.ReadFile("../docs/page.md") }`),
		"never/p_test.go":          test(`func TestMain(m *testing.M) { testkit.NeverCache(); m.Run() }; func TestIt(*testing.T) {}`),
	})
	return root
}

func TestUnitTierRerunsWhatChanged(t *testing.T) {
	t.Parallel()
	root := tinyModule(t)
	update, err := filepath.Abs("../update-binary.sh")
	if err != nil {
		t.Fatal(err)
	}
	executed := regexp.MustCompile(`(?m)^ok +tiny/(\w+) \([\d.]+s\)$`)
	const all = "binary fixture manual never sdk sources"
	for _, step := range []struct {
		why     string
		changes map[string]string
		gate    bool
		want    string
	}{
		{why: "the first run", want: all},
		{why: "nothing changed", want: "never"},
		{why: "the binary changed", changes: map[string]string{"cmd/main.go": "package main\nfunc main() { println(2) }"}, want: "binary never sources"},
		{why: "an SDK file changed", changes: map[string]string{"python/sdk/a.py": "2"}, want: "never sdk"},
		{why: "a fixture changed", changes: map[string]string{"fixture/testdata/a/b.txt": "2"}, want: "fixture never"},
		{why: "a manual page changed", changes: map[string]string{"docs/page.md": "2"}, want: "manual never"},
		{why: "the gate", gate: true, want: all},
	} {
		writeFiles(t, root, step.changes)
		build := exec.CommandContext(t.Context(), update, "bin/node", "./cmd")
		build.Dir = root
		if out, err := build.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", step.why, err, out)
		}
		s := unitSuite("-shuffle=1", !step.gate, []string{"./..."})
		s.command = slices.Insert(s.command, 1, "-C", root)
		var out strings.Builder
		r := &runner{out: &out}
		r.run(t.Context(), "unit", []suite{s})
		var ran []string
		for _, found := range executed.FindAllStringSubmatch(out.String(), -1) {
			ran = append(ran, found[1])
		}
		slices.Sort(ran)
		if got := strings.Join(ran, " "); got != step.want || r.report.passed != 6 || r.report.cached != 6-len(ran) {
			t.Fatalf("%s: %q ran, want %q; the other tests must count as cached:\n%s", step.why, got, step.want, &out)
		}
	}
}

func TestGateReusesNothing(t *testing.T) {
	t.Parallel()
	if newRunner("unit", true).cache != nil || newRunner(smokeTier, true).cache != nil {
		t.Error("the gate has a cache of suites")
	}
	if command := unitSuite("-shuffle=1", false, nil).command; !slices.Contains(command, "-shuffle=1") {
		t.Errorf("the gate does not shuffle: %q", command)
	}
}
