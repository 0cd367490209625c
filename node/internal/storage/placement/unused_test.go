package placement

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"signalbox.internal/build/testkit"
)

func TestOnlyOwnUnusedGroupsAreRemoved(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	parent := t.TempDir()
	remains := map[string]bool{"esb1/replica-a": true, "esb[1]/replica-a": false, "esb[1]/replica-b/state": true, "esb[1]/replica-c": true}
	for name := range remains {
		if err := os.MkdirAll(filepath.Join(parent, name), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	var p Place
	p.Dir, p.Log = filepath.Join(parent, "esb[1]"), slog.New(slog.DiscardHandler)
	p.removeUnusedGroups(t.Context(), "c")
	for name, want := range remains {
		if _, err := os.Stat(filepath.Join(parent, name)); (err == nil) != want {
			t.Errorf("%s: %v; want it to remain: %t", name, err, want)
		}
	}
}
