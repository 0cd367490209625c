package config

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestFileRoots(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "node")
	for name, tc := range map[string]struct {
		text string
		want []string // nil: it is refused
	}{
		"none":               {" ", []string{}},
		"several":            {"/srv/orders/, /mnt/scans,", []string{"/srv/orders", "/mnt/scans"}},
		"beside the node":    {"../orders", []string{filepath.Join(filepath.Dir(dir), "orders")}},
		"the node's files":   {"files/in", []string{filepath.Join(dir, "files/in")}},
		"the node's folder":  {"/srv," + dir, nil},
		"one above it":       {filepath.Dir(dir), nil},
		"the root":           {"/", nil},
		"the node's keys":    {"keys", nil},
		"its keys by a path": {"files/../keys", nil},
	} {
		env := func(key string) (string, bool) { return tc.text, key == "SIGNALBOX_FILE_ROOTS" }
		cfg, _, err := Load(dir, env, nil)
		switch {
		case tc.want == nil:
			if err == nil || !strings.Contains(err.Error(), "would expose the node's keys") {
				t.Errorf("%s: %v", name, err)
			}
		case err != nil || !slices.Equal(cfg.Roots(), tc.want):
			t.Errorf("%s: %q, %v; want %q", name, cfg.Roots(), err, tc.want)
		}
	}
}

func TestRelativeRootBelowComma(t *testing.T) {
	t.Parallel()
	parent := filepath.Join(t.TempDir(), "Doe, Jane")
	env := func(key string) (string, bool) { return "../in,../out", key == "SIGNALBOX_FILE_ROOTS" }
	cfg, _, err := Load(filepath.Join(parent, "node"), env, nil)
	if want := []string{filepath.Join(parent, "in"), filepath.Join(parent, "out")}; err != nil || !slices.Equal(cfg.Roots(), want) {
		t.Errorf("roots %q, %v; want %q", cfg.Roots(), err, want)
	}
}
