//go:build unix

package binstore

import (
	"os"
	"syscall"
)

// isOwner reports whether this process runs as the owner of a directory.
func isOwner(dir string) bool {
	info, err := os.Stat(dir)
	if err != nil {
		return false
	}
	stat, ok := info.Sys().(*syscall.Stat_t)
	return ok && int(stat.Uid) == os.Geteuid()
}
