//go:build unix

package diskspace

import "syscall"

// Of returns the usage of the file system that contains a directory, or the zero value.
//
//nolint:gosec,unconvert // the fields' types differ by system, and no disk has 2^63 bytes
func Of(dir string) Usage {
	var s syscall.Statfs_t
	if syscall.Statfs(dir, &s) != nil {
		return Usage{}
	}
	return Usage{Used: int64(s.Blocks-s.Bfree) * int64(s.Bsize), Free: max(int64(s.Bavail), 0) * int64(s.Bsize)}
}
