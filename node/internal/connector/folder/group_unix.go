//go:build unix

package folder

import (
	"io/fs"
	"os"
	"syscall"
)

// inheritGroup gives a new file or folder the group of its parent. The setgid bit is not
// enough: under systemd's RestrictSUIDSGID, setting the mode of a new folder clears it.
func inheritGroup(r *os.Root, name string, parent fs.FileInfo) {
	if stat, ok := parent.Sys().(*syscall.Stat_t); ok {
		_ = r.Lchown(name, -1, int(stat.Gid)) // fails if the node is not in that group, and on some network file systems
	}
}
