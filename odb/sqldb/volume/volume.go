// Package volume tells of the file system that a file is on: what it is, where it
// begins, how much room it has, and why a file on it cannot be written.
//
// It writes nothing but the file of [Try] and imports nothing of ours.
package volume

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"signalbox.internal/odb/bytesize"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/syserr"
)

// Volume is a file system as this process sees it.
type Volume struct {
	Mount    string // the folder where it begins
	Kind     string // such as ext4; empty: not known
	ReadOnly bool
	Free     int64 // bytes that this user may still write
	Size     int64 // in bytes; 0: room is not known
	NoInodes bool  // it can keep no more files, however small
}

// Of returns the file system of a file or folder, or of the nearest folder above it
// that there is.
func Of(path string) (Volume, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return Volume{}, err
	}
	for {
		real, err := filepath.EvalSymlinks(path)
		if err == nil {
			return of(real)
		}
		if !errors.Is(err, fs.ErrNotExist) || filepath.Dir(path) == path {
			return Volume{}, err
		}
		path = filepath.Dir(path)
	}
}

// Remote reports whether the files are on another machine, where locks and shared
// memory are not what SQLite needs.
func (v Volume) Remote() bool {
	return slices.Contains([]string{
		"nfs", "nfs4", "cifs", "smb", "smbfs", "smb2", "smb3", "9p", "afs", "ceph", "coda", "glusterfs", "gfs2", "lustre", "ncpfs", "ocfs2",
		"fuse.sshfs", "fuse.glusterfs", "fuse.ceph", "fuse.s3fs", "fuse.rclone", "fuse.davfs", "afpfs", "webdav",
	}, v.Kind)
}

// String tells which it is and how much room it has.
func (v Volume) String() string {
	text := strings.TrimSpace("the file system " + v.Kind)
	if v.Mount != "" {
		text += " at " + v.Mount
	}
	if v.Size > 0 {
		text += fmt.Sprintf(" (%s of %s free)", bytesText(v.Free), bytesText(v.Size))
	}
	return text
}

func bytesText(n int64) string { return bytesize.Rounded(n, bytesize.GiB, " bytes") }

// little is how much room a file system has that counts as full.
const little = 1 << 20

// Full reports whether there is next to no room. Writing may still succeed.
func (v Volume) Full() bool { return v.Size > 0 && v.Free < little || v.NoInodes }

// Why says in a sentence why a file cannot be written, with what to do: the file system
// is full or read-only, or the file's rights are missing. It is empty when err, which
// may be nil, and the file system show no such reason.
func Why(path string, err error) string {
	v, verr := Of(path)
	on := v.String()
	if verr != nil {
		on = "its file system"
	}
	if v.NoInodes {
		on += ", which has no free inodes,"
	}
	const goesOn = "; writes then resume automatically"
	switch full := v.Full(); {
	case syserr.Is(err, syserr.QuotaExceeded):
		return path + " cannot be written: this user's quota on " + on + " is exhausted; free up space" + goesOn
	case syserr.Is(err, syserr.DiskFull) || full:
		return path + " cannot be written: " + on + " is full; free up space" + goesOn
	case syserr.Is(err, syserr.ReadOnly) || v.ReadOnly:
		return path + " cannot be written: " + on + " is read-only; check the system log for the cause and remount it read-write" + goesOn
	case errors.Is(err, fs.ErrPermission):
		return path + " cannot be written: permission denied on " + on + "; check the owner and permissions of the file and its directory"
	case syserr.Is(err, syserr.DeviceFailure):
		return path + " cannot be written: " + on + " has I/O errors; check the system log"
	}
	return ""
}

// Try writes a small file into a folder and removes it: whether there is room, and a
// right to write, is known only then.
func Try(dir string) error {
	f, err := os.CreateTemp(dir, ".try-*")
	if err != nil {
		return err
	}
	defer func() { _ = hostfs.Remove(f.Name()) }()
	_, err = f.Write(make([]byte, 4096))
	if err == nil {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}
