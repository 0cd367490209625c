package testkit

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// DataDir returns a new temporary directory for nodes. Its name has a space, brackets and a non-ASCII
// letter, which break code that puts a path into a URI, a pattern or a command without escaping it.
func DataDir(tb testing.TB) string {
	tb.Helper()
	dir := filepath.Join(tb.TempDir(), "a [ü]")
	if err := os.Mkdir(dir, 0o755); err != nil {
		tb.Fatal(err)
	}
	return dir
}

// Glob returns the paths below dir that match a slash-separated pattern. It takes dir literally.
func Glob(tb testing.TB, dir, pattern string) []string {
	tb.Helper()
	paths, err := fs.Glob(os.DirFS(dir), pattern)
	if err != nil {
		tb.Fatal(err)
	}
	for i, name := range paths {
		paths[i] = filepath.Join(dir, name)
	}
	return paths
}
