package main

import (
	"os"
	"strconv"

	"golang.org/x/sys/unix"
)

// memoryTempDir creates a temporary folder in memory. It returns "" if the user has chosen a
// folder, or if /dev/shm is too small or cannot hold programs.
//
// TMPDIR is part of the key of a cached test result, so the name changes only if another run is using it.
func memoryTempDir() (dir string, remove func()) {
	const root, needed, slots = "/dev/shm", 8 << 30, 100
	var fs unix.Statfs_t
	if os.Getenv("TMPDIR") != "" || unix.Statfs(root, &fs) != nil {
		return "", nil
	}
	if fs.Flags&unix.ST_NOEXEC != 0 || float64(fs.Bavail)*float64(fs.Bsize) < needed {
		return "", nil
	}
	for slot := range slots {
		dir = root + "/sb" + strconv.Itoa(slot) // short, because socket paths have at most 107 bytes
		if remove = claimDir(dir); remove != nil {
			return dir, remove
		}
	}
	return "", nil
}

// claimDir creates and locks a directory, or takes over one that a killed run has left.
// It returns nil if the directory is in use or belongs to another user.
func claimDir(dir string) (remove func()) {
	_ = os.Mkdir(dir, 0o700) // it may exist
	fd, err := unix.Open(dir, unix.O_RDONLY|unix.O_DIRECTORY|unix.O_NOFOLLOW|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	var info unix.Stat_t
	owned := unix.Fstat(fd, &info) == nil && int(info.Uid) == os.Geteuid()
	const mode = unix.S_ISVTX | 0o777 // as /tmp: test servers run as other users
	if !owned || unix.Flock(fd, unix.LOCK_EX|unix.LOCK_NB) != nil || unix.Fchmod(fd, mode) != nil {
		_ = unix.Close(fd)
		return nil
	}
	return func() {
		_ = os.RemoveAll(dir)
		_ = unix.Close(fd)
	}
}
