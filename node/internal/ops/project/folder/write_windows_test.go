package folder

import (
	"errors"
	"maps"
	"testing"

	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/odb/hostfs"
)

func TestForbiddenNameChangesNothing(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if _, err := Write(dir, Export{Packages: []deploy.Source{source("p", files{"old.ts": "1"})}}); err != nil {
		t.Fatal(err)
	}
	before := contents(t, dir)
	for _, name := range []string{"nul.ts", "why?.json", "Main.ts"} {
		_, err := Write(dir, Export{Packages: []deploy.Source{source("p", files{"main.ts": "2", name: "3"})}})
		if after := contents(t, dir); !errors.Is(err, hostfs.ErrForbiddenName) || !maps.Equal(after, before) {
			t.Errorf("%s: got %v and %v, want a forbidden name and %v", name, err, after, before)
		}
	}
}
