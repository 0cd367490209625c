package main

import (
	"os"
	"strconv"

	"golang.org/x/sys/unix"
)

// memoryTempDir creates a temporary folder in memory. It returns "" if the user has chosen a
// folder, or if /dev/shm is too small or cannot hold programs.
func memoryTempDir() string {
	const root, needed = "/dev/shm", 8 << 30
	var fs unix.Statfs_t
	if os.Getenv("TMPDIR") != "" || unix.Statfs(root, &fs) != nil {
		return ""
	}
	if fs.Flags&unix.ST_NOEXEC != 0 || float64(fs.Bavail)*float64(fs.Bsize) < needed {
		return ""
	}
	dir := root + "/" + strconv.FormatInt(int64(os.Getpid()), 36) // short, because socket paths have at most 107 bytes
	if os.Mkdir(dir, 0o700) != nil {
		return ""
	}
	if os.Chmod(dir, os.ModeSticky|os.ModePerm) != nil { // as /tmp: test servers run as other users
		_ = os.Remove(dir)
		return ""
	}
	return dir
}
