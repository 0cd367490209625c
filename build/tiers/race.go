package main

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// startsGoroutines matches a go statement, a WaitGroup or errgroup that is given a function, and a timer.
const startsGoroutines = `(?m)^\s*go |\.Go\([\w.]+[()]|\.AfterFunc\(`

var (
	// concurrentCode matches code that starts goroutines or communicates between them. A test kit
	// that selects the tier counts too, because findTests cannot see that in the kit's own tests.
	concurrentCode = regexp.MustCompile(startsGoroutines + `|\bchan\b|testkit\.Needs\(`)
	// synchronizedCode matches code that can be called concurrently.
	synchronizedCode = regexp.MustCompile(`"(sync|sync/atomic|golang\.org/x/sync/\w+)"`)
	// concurrentTest matches tests that start goroutines, themselves or through a server or test kit.
	concurrentTest = regexp.MustCompile(startsGoroutines + `|httptest\.New\w*Server|"signalbox\.internal/(build/testservers|[\w/]+test)"`)
)

// traits are what the source files of a package do.
type traits struct {
	tested, source                           bool
	concurrent, synchronized, concurrentTest bool
}

func (t *traits) read(name string, text []byte) {
	if strings.HasSuffix(name, "_test.go") {
		t.tested = true
		t.source = t.source || bytes.Contains(text, []byte(`/connector/sourcetest"`))
		t.concurrentTest = t.concurrentTest || concurrentTest.Match(text)
		return
	}
	t.concurrent = t.concurrent || concurrentCode.Match(text)
	t.synchronized = t.synchronized || synchronizedCode.Match(text)
}

// readTraits returns the traits of each directory.
func readTraits(root fs.FS) (map[string]traits, error) {
	packages := map[string]traits{}
	err := fs.WalkDir(root, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && ignored(name):
			return fs.SkipDir
		case path.Ext(name) != ".go" || d.IsDir():
			return nil
		}
		text, err := fs.ReadFile(root, name)
		p := packages[path.Dir(name)]
		p.read(name, text)
		packages[path.Dir(name)] = p
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("select packages: %w", err)
	}
	return packages, nil
}

// racePackages returns the packages whose tests run under the race detector; those that run
// the conformance suite of sources are listed separately. A package that only has locks is omitted
// unless its tests start goroutines: the detector observes it in the tests of its concurrent callers.
func racePackages(root fs.FS) (components, sources []string, err error) {
	packages, err := readTraits(root)
	for _, dir := range slices.Sorted(maps.Keys(packages)) {
		switch p := packages[dir]; {
		case !p.tested || isEndToEnd(dir) || dir == "build/rules": // it only reads source files
		case p.source:
			sources = append(sources, "./"+dir)
		case p.concurrent || p.synchronized && p.concurrentTest:
			components = append(components, "./"+dir)
		}
	}
	return components, sources, err
}

// withoutDetector returns the tests that components and sources skip or relax under the detector, and those
// of other packages that need the integration tier and belong to no other suite.
func withoutDetector(root fs.FS, components, sources []string) (selections, error) {
	sequential, err := findTests(root, "testkit.Sequential", "testkit.Race")
	slow, slowErr := findTests(root, tierNames...)
	repeated := slices.Concat(components, sources)
	sequential = slices.DeleteFunc(sequential, func(p selection) bool { return !slices.Contains(repeated, "./"+p.dir) })
	slow = slices.DeleteFunc(slow, func(p selection) bool {
		return isEndToEnd(p.dir) || slices.Contains(repeated, "./"+p.dir)
	})
	return append(sequential, slow...), errors.Join(err, slowErr)
}
