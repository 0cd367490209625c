package folder

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"sort"
	"strings"
)

// makeFolder creates a folder and its missing parents, each with the permissions of its own parent. A root resolves
// every level of a path in each call, so the new folders are created relative to their parents.
func makeFolder(r *os.Root, name string) error {
	if info, err := r.Stat(name); err == nil && info.IsDir() {
		return nil
	}
	levels := strings.Split(name, "/")
	existing := sort.Search(len(levels), func(i int) bool {
		_, err := r.Stat(path.Join(levels[:i+1]...))
		return err != nil
	})
	deepest := path.Join(".", path.Join(levels[:existing]...))
	info, err := r.Stat(deepest)
	if err != nil {
		return err
	}
	if !info.IsDir() {
		return errNoFolder
	}
	parent, err := r.OpenRoot(deepest)
	for _, level := range levels[existing:] {
		if err != nil {
			return err
		}
		parent, err = descend(parent, level)
	}
	if err != nil {
		return err
	}
	return parent.Close()
}

// descend creates and opens a subfolder, and closes its parent.
func descend(parent *os.Root, name string) (*os.Root, error) {
	defer func() { _ = parent.Close() }() // only read
	above, err := parent.Stat(".")
	if err != nil {
		return nil, err
	}
	switch err := parent.Mkdir(name, 0o700); {
	case errors.Is(err, fs.ErrExist): // another writer has created it
	case err != nil:
		return nil, err
	default:
		inheritGroup(parent, name, above)
		permissions := above.Mode().Perm() | 0o700
		if parent.Chmod(name, permissions|above.Mode()&fs.ModeSetgid) != nil { // systemd may forbid that bit
			_ = parent.Chmod(name, permissions) // some network file systems have no permissions
		}
	}
	return parent.OpenRoot(name)
}
