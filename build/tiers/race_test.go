package main

import (
	"reflect"
	"slices"
	"testing"
	"testing/fstest"
)

func tree(files map[string]string) fstest.MapFS {
	root := fstest.MapFS{}
	for name, source := range files {
		root[name] = &fstest.MapFile{Data: []byte(source)}
	}
	return root
}

func TestRacePackages(t *testing.T) {
	t.Parallel()
	const starts, locks = "func f() {\n\tgo g()\n}", `import "sync"`
	got, sources, err := racePackages(tree(map[string]string{
		"pure/a.go": `import "strings"`, "pure/a_test.go": starts,
		"untested/a.go": starts,
		"starts/a.go":   starts, "starts/a_test.go": "",
		"group/a.go": "wg.Go(w.run)", "group/a_test.go": "",
		"channel/a.go": "var done chan int", "channel/a_test.go": "",
		"kit/a.go": "testkit.Needs(t, testkit.Integration)", "kit/a_test.go": "",
		"locks/a.go": locks, "locks/a_test.go": `testkit.Go(t, "build")`,
		"contended/a.go": locks, "contended/a_test.go": "wg.Go(func() {})",
		"served/a.go": locks, "served/a_test.go": "httptest.NewTLSServer(h)",
		"suite/a.go": locks, "suite/a_test.go": `import "signalbox.internal/odb/odbtest"`,
		"pure/testdata/old/a.go": starts, "pure/testdata/old/a_test.go": "",
		"node/tests/protocols/a.go": starts, "node/tests/protocols/a_test.go": "",
		"node/tests/mqtt_test.go": `import "signalbox.internal/node/internal/connector/` + `sourcetest"`,
		"broker/a_test.go":        `import "signalbox.internal/node/internal/connector/` + `sourcetest"`,
	}))
	want := []string{"./channel", "./contended", "./group", "./kit", "./served", "./starts", "./suite"}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("selected %q, %v, want %q", got, err, want)
	}
	if !slices.Equal(sources, []string{"./broker"}) {
		t.Errorf("the sources are %q", sources)
	}
}

// No test may drop out of the gate because the race suite skips it or omits its package.
func TestWithoutDetector(t *testing.T) {
	t.Parallel()
	const tests = `package p
		func TestUnit() {}
		func TestLarge() { testkit.Sequential(t) }
		func TestRelaxed() { if !testkit.Race() {} }
		func TestServer() { testservers.Postgres(t) }`
	root := tree(map[string]string{"component/a_test.go": tests, "pure/a_test.go": tests, "source/a_test.go": tests, "node/cli/a_test.go": tests})
	got, err := withoutDetector(root, []string{"./component"}, []string{"./source"})
	want := selections{{"component", []string{"TestLarge", "TestRelaxed"}}, {"source", []string{"TestLarge", "TestRelaxed"}}, {"pure", []string{"TestServer"}}}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, %v, want %v", got, err, want)
	}
}
