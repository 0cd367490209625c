package main

import (
	"os"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

func TestBenchmarksRunOnce(t *testing.T) {
	testkit.Sequential(t)
	suites, err := bench(os.DirFS("../.."))
	if err != nil {
		t.Fatal(err)
	}
	for test, want := range map[string][]string{
		"TestBinarySize": {"node/tests"}, "TestWearOfReadings": {"disk writes and backlogs"}, "TestBadLinks": nil,
	} {
		var got []string
		for _, s := range suites {
			if strings.Contains(strings.Join(s.command, " "), test) {
				got = append(got, s.name)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s runs in %q, want %q", test, got, want)
		}
	}
}
