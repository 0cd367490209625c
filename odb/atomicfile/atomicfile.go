// Package atomicfile replaces files atomically and durably. After a crash, a path has its old or
// its new content; after a call has succeeded, it has the new content even if the power fails.
//
// It is shared by the libraries, the node and the desktop app, which is why it is not in an
// internal folder.
package atomicfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"

	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/syserr"
)

// Write replaces path with a file that only its owner can read.
func Write(path string, content []byte) error {
	f, err := Create(path)
	if err != nil {
		return err
	}
	defer f.Discard()
	if _, err := f.Write(content); err != nil {
		return err
	}
	return f.Commit()
}

// File is the next content of a path. It is named .NAME-NUMBER until Commit.
type File struct {
	temporary *os.File
	path      string
}

// Create starts a replacement for path that only its owner can read. The caller must call
// Commit or Discard.
func Create(path string) (*File, error) {
	f, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+"-*")
	if err != nil {
		return nil, err
	}
	return &File{temporary: f, path: path}, nil
}

// Write implements [io.Writer].
func (f *File) Write(p []byte) (int, error) { return f.temporary.Write(p) }

// Commit syncs the content and moves it to the path. It leaves no temporary file behind.
func (f *File) Commit() error {
	err := errors.Join(f.temporary.Sync(), f.temporary.Close())
	if err == nil {
		err = Rename(f.temporary.Name(), f.path)
	}
	if err != nil {
		f.Discard()
	}
	return err
}

// Discard removes the temporary file. It does nothing after Commit.
func (f *File) Discard() {
	_ = f.temporary.Close()
	_ = hostfs.Remove(f.temporary.Name())
}

// Rename moves a file whose content is already synced, and syncs the new directory entry. If
// only that sync fails, the file has its new name despite the error.
func Rename(from, to string) error {
	if err := hostfs.Rename(from, to); err != nil {
		return err
	}
	return SyncDir(filepath.Dir(to))
}

// MkdirPrivate creates each directory in turn with [MkdirAll], and makes it private on Windows too
// unless it has content. Use it for the top of a tree: the rest inherits the permissions.
func MkdirPrivate(dirs ...string) error {
	for _, dir := range dirs {
		if err := MkdirAll(dir); err != nil {
			return err
		}
		if err := hostfs.RestrictNew(dir); err != nil {
			return err
		}
	}
	return nil
}

// MkdirAll creates a directory and its missing parents with mode 0700, and syncs their entries.
func MkdirAll(dir string) error {
	dir = filepath.Clean(dir)
	existing := dir
	for existing != filepath.Dir(existing) {
		if _, err := os.Stat(existing); !errors.Is(err, fs.ErrNotExist) {
			break
		}
		existing = filepath.Dir(existing)
	}
	err := os.MkdirAll(dir, 0o700)
	for ; err == nil && dir != existing; dir = filepath.Dir(dir) {
		err = SyncDir(filepath.Dir(dir))
	}
	return err
}

// SyncDir makes a directory's entries durable. It succeeds without effect where that is
// impossible: on Windows, on some network file systems, and without read permission.
func SyncDir(dir string) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	d, err := os.Open(dir)
	if err == nil {
		err = errors.Join(d.Sync(), d.Close())
	}
	if err == nil || errors.Is(err, errors.ErrUnsupported) || syserr.Is(err, syserr.InvalidArgument) || errors.Is(err, fs.ErrPermission) {
		return nil
	}
	return fmt.Errorf("sync directory: %w", err)
}
