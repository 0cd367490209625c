package folder

import (
	"errors"
	"io/fs"
	"os"
	"testing"
)

// The fallback for NFS and other systems never replaces a file.
func TestRenameByLink(t *testing.T) {
	t.Parallel()
	r, err := os.OpenRoot(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close() //nolint:errcheck // a temporary folder
	if err := errors.Join(r.WriteFile("a", []byte("a"), 0o600), r.WriteFile("b", []byte("b"), 0o600), r.Mkdir("folder", 0o700)); err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		from, to string
		want     error
	}{{"a", "b", fs.ErrExist}, {"a", "c", nil}, {"a", "d", fs.ErrNotExist}, {"folder", "b", fs.ErrExist}, {"folder", "moved", nil}} {
		if err := renameByLink(r, step.from, step.to); !errors.Is(err, step.want) {
			t.Errorf("%s to %s: %v, want %v", step.from, step.to, err, step.want)
		}
	}
	for name, want := range map[string]string{"b": "b", "c": "a"} {
		if got, err := r.ReadFile(name); err != nil || string(got) != want {
			t.Errorf("%s contains %q, %v", name, got, err)
		}
	}
}
