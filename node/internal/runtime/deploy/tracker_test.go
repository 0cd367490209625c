package deploy_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
)

// tracked is a tracker with a folder to change.
type tracked struct {
	*deploy.Tracker
	t   *testing.T
	dir string
}

func track(t *testing.T, path string) tracked {
	dir := t.TempDir()
	return tracked{deploy.NewTracker(filepath.Join(dir, path)), t, dir}
}

func (k tracked) must(err error) {
	k.t.Helper()
	if err != nil {
		k.t.Fatal(err)
	}
}

// save replaces a file by renaming, as many editors do.
func (k tracked) save(name, text string) {
	k.t.Helper()
	file := filepath.Join(k.dir, name)
	k.must(os.MkdirAll(filepath.Dir(file), 0o700))
	k.must(os.WriteFile(file+".tmp", []byte(text), 0o600))
	k.must(os.Rename(file+".tmp", file))
}

// changes polls for longer than any backoff, expects n changes and returns the last package.
func (k tracked) changes(n int) (last deploy.Found) {
	k.t.Helper()
	for range 70 {
		if c, ok := k.Poll(); ok {
			k.must(c.Err)
			last = c.Found[0]
			n--
		}
	}
	if n != 0 {
		k.t.Fatalf("the number of changes is off by %d", -n)
	}
	return last
}

func TestTrackerFollowsFiles(t *testing.T) {
	k := track(t, "p")
	for _, text := range []string{"1", "12", "123"} {
		k.save("p/a.ts", text)
		if _, ok := k.Poll(); ok {
			t.Fatal("a change was reported while the file was still changing")
		}
	}
	if got := k.changes(1).Files["a.ts"]; string(got) != "123" {
		t.Errorf("a.ts is %q", got)
	}
	k.save("p/.a.ts.swp", "x")
	k.save("p/a.ts~", "x")
	k.save("p/node_modules/unused/index.js", "x")
	k.changes(0)
	k.save("p/src/b.ts", "")
	k.changes(1)
	k.must(os.Remove(filepath.Join(k.dir, "p/a.ts")))
	if files := k.changes(1).Files; len(files) != 1 {
		t.Errorf("files are %q, want only src/b.ts", files)
	}
	k.Repeat()
	k.changes(1)
}

func TestTrackerFollowsTestOfSingleFile(t *testing.T) {
	k := track(t, "a.ts")
	k.save("a.ts", "")
	k.changes(1)
	k.save("a.test.ts", "")
	k.changes(1)
}

func TestTrackerFollowsDependencies(t *testing.T) {
	k := track(t, "p")
	k.save("p/a.ts", `import "lib";`)
	k.save("node_modules/lib/index.js", `require("./late");`)
	if len(k.changes(1).Errors) == 0 {
		t.Error("an incomplete dependency was accepted")
	}
	var bundle string
	for _, version := range []string{"first()", "second()"} {
		k.save("node_modules/lib/late.js", version)
		if bundle = string(k.changes(1).Files[quickjs.DependencyFile]); !strings.Contains(bundle, version) {
			t.Errorf("the dependencies lack %s: %s", version, bundle)
		}
	}

	// A downloaded package has the generated file but no node_modules.
	k.save("p/"+quickjs.DependencyFile, bundle)
	k.must(os.RemoveAll(filepath.Join(k.dir, "node_modules")))
	if found := k.changes(1); len(found.Errors) > 0 || string(found.Files[quickjs.DependencyFile]) != bundle {
		t.Errorf("the generated file was not kept: %v", found.Errors)
	}
	k.save("node_modules/lib/index.js", "third()")
	if got := k.changes(1).Files[quickjs.DependencyFile]; !strings.Contains(string(got), "third()") {
		t.Errorf("the installed version was not preferred: %s", got)
	}
}
