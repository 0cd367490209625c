package cli_test

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/serviceapi"
)

// installNPM returns a copy of testdata/npm with its locked dependencies. The copy is in the user's
// cache directory, so that a new clone does not install them again.
func installNPM(t *testing.T) string {
	t.Helper()
	testkit.Needs(t, testkit.Integration)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	source, hash := os.DirFS(filepath.Join("testdata", "npm")), sha256.New()
	sources, err := fs.Glob(source, "src/*")
	check(err)
	files := fstest.MapFS{}
	for _, name := range append(sources, "package.json", "package-lock.json") {
		text, err := fs.ReadFile(source, name)
		check(err)
		files["npm/"+name] = &fstest.MapFile{Data: text}
		fmt.Fprintf(hash, "%q %q", name, text)
	}
	cache, err := os.UserCacheDir()
	check(err)
	cached := filepath.Join(cache, "signalbox-test", fmt.Sprintf("npm-%x", hash.Sum(nil)[:8]))
	dir := filepath.Join(cached, "npm")
	if _, err := os.Stat(dir); err == nil {
		return dir
	}

	needPrograms(t, "npm")
	check(os.MkdirAll(filepath.Dir(cached), 0o700))
	partial, err := os.MkdirTemp(filepath.Dir(cached), "new-") //nolint:usetesting // a rename needs the same file system
	check(err)
	t.Cleanup(func() { _ = os.RemoveAll(partial) })
	check(os.CopyFS(partial, files))
	cmd := exec.CommandContext(t.Context(), "npm", "ci", "--ignore-scripts", "--prefer-offline", "--no-audit", "--no-fund")
	cmd.Dir = filepath.Join(partial, "npm")
	if out, err := cmd.CombinedOutput(); err != nil {
		testkit.Missing(t, "npm ci failed for testdata/npm: %v\n%s", err, out)
	}
	if err := os.Rename(partial, cached); !errors.Is(err, fs.ErrExist) { // another run may have been faster
		check(err)
	}
	return dir
}

// TestPopularNPMPackages runs zod, lodash, date-fns and fast-xml-parser on a node. It is not parallel,
// because loading them has a time limit.
func TestPopularNPMPackages(t *testing.T) {
	dir := installNPM(t)
	binary, err := exec.LookPath("signalbox") // without the race detector, which slows the engine tenfold
	if err != nil {
		t.Fatal(err)
	}
	data := filepath.Join(t.TempDir(), "data")
	n := nodetest.Up(t, binary, data)
	if code, stdout, stderr := run(t, "deploy", dir, "--dir", data); code != 0 || !strings.HasPrefix(stdout, "package npm deployed") {
		t.Fatalf("exit code %d, want 0 and no warnings:\n%s%s", code, stdout, stderr)
	}
	for _, c := range []struct{ service, input, want string }{
		{"validate", `"a@b.de"`, `{"email":true,"url":false,"base64":false}`},
		{"validate", `"https://example.com/a"`, `{"email":false,"url":true,"base64":false}`},
		{"validate", `"YWJj"`, `{"email":false,"url":false,"base64":true}`},
		{
			"summarize", `"<order date='2026-03-06'><line sku='a' count='1'/><line sku='b' count='5'/><line sku='a' count='2'/></order>"`,
			`"<summary><due>Dienstag, 10. März</due><a>3</a><b>5</b><note>3 lines</note></summary>"`,
		},
		{"summarize", `"<order date='soon'/>"`, `["date: Invalid ISO date","line: Invalid input: expected array, received undefined"]`},
	} {
		if _, stdout, stderr := run(t, "invoke", "npm."+c.service, "-d", c.input, "--dir", data); strings.TrimSpace(stdout) != c.want {
			t.Errorf("%s(%s) = %s%s, want %s", c.service, c.input, stdout, stderr, c.want)
		}
	}

	// The console tests the stored files, with no node_modules.
	src, err := n.API.Call(t.Context(), serviceapi.ShowSource, serviceapi.ShowSourceInput{Name: "npm.validate"})
	if err != nil {
		t.Fatal(err)
	}
	report, err := n.API.Call(t.Context(), serviceapi.TestPackage, wire.WithBody(serviceapi.TestRequest{Package: api.Package{Name: src.Package, Files: src.Files}, TimeoutMS: 30000}))
	if err != nil || report.Passed != 1 {
		t.Errorf("the stored package's tests: %+v, %v", report, err)
	}
}
