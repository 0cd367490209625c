package main

import (
	"testing"
	"testing/fstest"
	"time"
)

func TestEditsDuringARunAreFound(t *testing.T) {
	t.Parallel()
	began := time.Now().Add(-time.Minute)
	for name, want := range map[string]bool{
		"docs/page.md":               true,
		"lb/testdata/a/b.txt":        true,
		"build/dev/test/signalbox":   false,
		"frontend/node_modules/a.js": false,
		"node/sdk/__pycache__/a.pyc": false,
		".git/index":                 false,
	} {
		root := fstest.MapFS{
			"lb/earlier.go":     {ModTime: began.Add(-time.Second)},
			"lb/wrong-clock.go": {ModTime: began.Add(24 * time.Hour)},
			name:                {ModTime: began.Add(time.Second)},
		}
		if got := editedSince(root, began); (got == name) != want || got != name && got != "" {
			t.Errorf("after a change of %s: got %q, want it reported: %t", name, got, want)
		}
	}
}
