package folder

import (
	"errors"
	"os"
	"testing"
)

func TestMakeFolderInUnreadableRoot(t *testing.T) {
	t.Parallel()
	root, err := os.OpenRoot(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	root.Close()
	if err := makeFolder(root, "a/b"); !errors.Is(err, os.ErrClosed) {
		t.Errorf("got %v, want the root's error", err)
	}
}
