package volume

import (
	"os"
	"strings"
	"syscall"
)

// Tight reports whether the file system of a path that there is has next to no room, or
// is read-only. It is cheap enough to be asked every second.
func Tight(path string) bool {
	var s syscall.Statfs_t
	if err := syscall.Statfs(path, &s); err != nil {
		return false
	}
	v := room(&s)
	return v.ReadOnly || v.Full()
}

func room(s *syscall.Statfs_t) Volume {
	return Volume{
		ReadOnly: s.Flags&syscall.MS_RDONLY != 0, NoInodes: s.Files > 0 && s.Ffree == 0,
		Free: int64(s.Bavail) * s.Bsize, Size: int64(s.Blocks) * s.Bsize, //nolint:gosec // no disk has that many
	}
}

// of reads what the kernel tells of a path without symbolic links.
func of(path string) (Volume, error) {
	var s syscall.Statfs_t
	if err := syscall.Statfs(path, &s); err != nil {
		return Volume{}, &os.PathError{Op: "statfs", Path: path, Err: err}
	}
	v := room(&s)
	if table, err := os.ReadFile("/proc/self/mountinfo"); err == nil {
		v.Mount, v.Kind = mountOf(string(table), path)
	}
	return v, nil
}

// mountOf finds the mount that a path is on; of several at one folder the last counts.
func mountOf(table, path string) (mount, kind string) {
	unescape := strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)
	for line := range strings.Lines(table) {
		before, after, ok := strings.Cut(line, " - ")
		fields, rest := strings.Fields(before), strings.Fields(after)
		if !ok || len(fields) < 5 || len(rest) == 0 {
			continue
		}
		at := unescape.Replace(fields[4])
		if len(at) >= len(mount) && (path == at || at == "/" || strings.HasPrefix(path, at+"/")) {
			mount, kind = at, rest[0]
		}
	}
	return mount, kind
}
