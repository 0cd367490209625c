package all_test

import (
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

// TestAddedProtocol adds one folder and two lines to the sources, as its checklist says, and
// runs the tests in testdata with them.
func TestAddedProtocol(t *testing.T) {
	testkit.Needs(t, testkit.Integration) // compiles two binaries
	t.Parallel()
	root, err := filepath.Abs("../../../..")
	if err != nil {
		t.Fatal(err)
	}
	s := sources{t: t, root: root, scratch: t.TempDir(), replaced: map[string]string{}}
	s.addFolder("node/internal/connector/tide", "testdata/tide")
	s.line("node/internal/connector/all/all.go", "\t\thttp.Connector{}", "\t\ttide.Connector{},")
	s.line("node/internal/connector/all/all.go", ")", "\t\"signalbox.internal/node/internal/connector/tide\"")

	generated := t.TempDir()
	for _, folder := range []string{"node/sdk/typescript/src", "node/sdk/python/signalbox", "node/sdk/sdktest"} {
		if err := os.MkdirAll(filepath.Join(generated, folder), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	s.run("run", "./node/internal/connector/sdkgen", generated)
	s.addFolder(".", generated)

	s.add("node/internal/connector/all/tide_test.go", "testdata/tide_test.go")
	s.add("node/internal/connector/all/node_test.go", "testdata/node_test.go")
	out := s.run("test", "-run", "^TestTide", "-v", "./node/internal/connector/all")
	t.Log(out)
	names := []string{"TestTide", "TestTideNode"}
	if testkit.In(testkit.Chaos) {
		names = append(names, "TestTideCluster")
	}
	for _, name := range names {
		if !strings.Contains(out, "--- PASS: "+name+" ") {
			t.Errorf("%s did not run", name)
		}
	}
}

// sources are those of the repository with some files added or changed, for the go
// command alone.
type sources struct {
	t             *testing.T
	root, scratch string
	replaced      map[string]string // file by place
}

// add puts a file in a place.
func (s *sources) add(place, file string) {
	s.t.Helper()
	file, err := filepath.Abs(file)
	if err != nil {
		s.t.Fatal(err)
	}
	s.replaced[filepath.Join(s.root, place)] = file
}

// addFolder puts the files below a folder in a place.
func (s *sources) addFolder(place, folder string) {
	s.t.Helper()
	err := fs.WalkDir(os.DirFS(folder), ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			s.add(filepath.Join(place, name), filepath.Join(folder, name))
		}
		return err
	})
	if err != nil {
		s.t.Fatal(err)
	}
}

// line gives the file in a place one more line, before the one that begins with next.
func (s *sources) line(place, next, more string) {
	s.t.Helper()
	file := filepath.Join(s.root, place)
	if changed, ok := s.replaced[file]; ok {
		file = changed
	}
	text, err := os.ReadFile(file)
	if err != nil {
		s.t.Fatal(err)
	}
	before, after, ok := strings.Cut(string(text), "\n"+next)
	if !ok {
		s.t.Fatalf("%s has no line that begins with %q", place, next)
	}
	changed := filepath.Join(s.scratch, strings.ReplaceAll(place, "/", "-"))
	if err := os.WriteFile(changed, []byte(before+"\n"+more+"\n"+next+after), 0o600); err != nil {
		s.t.Fatal(err)
	}
	s.add(place, changed)
}

// run runs a go command with these sources and returns what it writes.
func (s *sources) run(verb string, args ...string) string {
	s.t.Helper()
	overlay, err := json.Marshal(map[string]any{"Replace": s.replaced})
	if err != nil {
		s.t.Fatal(err)
	}
	listed := filepath.Join(s.scratch, "overlay.json")
	if err := os.WriteFile(listed, overlay, 0o600); err != nil {
		s.t.Fatal(err)
	}
	cmd := testkit.Go(s.t, append([]string{verb, "-overlay", listed}, args...)...)
	cmd.Dir = s.root
	out, err := cmd.CombinedOutput()
	if err != nil {
		s.t.Fatalf("go %s with the added protocol: %v\n%s", verb, err, out)
	}
	return string(out)
}
