package folder

import (
	"errors"
	"io/fs"
	"os"
)

// renameByLink moves a file to a free name where [renameNoReplace] is not supported.
func renameByLink(r *os.Root, from, to string) error {
	err := r.Link(from, to) // fails if the target exists
	if errors.Is(err, fs.ErrExist) || errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err != nil { // a folder, or a file system without hard links
		if _, err := r.Lstat(to); err == nil {
			return fs.ErrExist
		}
		return r.Rename(from, to)
	}
	err = r.Remove(from)
	if err == nil || errors.Is(err, fs.ErrNotExist) {
		return err
	}
	// A failed move must not leave the file under both names.
	if errors.Is(r.Remove(to), fs.ErrNotExist) {
		return nil // a consumer already has it
	}
	return err
}
