package cluster

import (
	"fmt"
	"os"
	"runtime"

	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/shellword"
)

// CheckPrivate refuses a file or folder that anybody but its owner may read,
// write or enter. A missing one is an error that wraps fs.ErrNotExist. Windows
// keeps no such modes; there it only checks that the path exists.
func CheckPrivate(path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	if runtime.GOOS == "windows" {
		return nil
	}
	want := os.FileMode(0o600)
	if info.IsDir() {
		want = 0o700
	}
	if mode := info.Mode().Perm(); mode&0o077 != 0 {
		return fmt.Errorf("%s has mode %04o, so other users can read it; run: chmod %04o %s", path, mode, want, shellword.Quote(path))
	}
	return nil
}

// WritePrivate replaces a file in one step with one that only its owner may
// read; after a crash there is the old file or the new one.
func WritePrivate(path string, content []byte) error { return atomicfile.Write(path, content) }

// readPrivate reads a file that only its owner may read.
func readPrivate(path string) ([]byte, error) {
	if err := CheckPrivate(path); err != nil {
		return nil, err
	}
	return hostfs.ReadFile(path) //nolint:gosec // a file of the node's own folder
}
