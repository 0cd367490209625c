//go:build !windows

package diskspace

import "syscall"

// Same reports whether two folders are on one file system. It is false if either cannot be read.
func Same(a, b string) bool {
	var first, second syscall.Stat_t
	return syscall.Stat(a, &first) == nil && syscall.Stat(b, &second) == nil && first.Dev == second.Dev
}
