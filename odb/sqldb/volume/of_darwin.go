package volume

import (
	"os"

	"golang.org/x/sys/unix"
)

// of describes the file system that contains an existing path.
func of(path string) (Volume, error) {
	var s unix.Statfs_t
	if err := unix.Statfs(path, &s); err != nil {
		return Volume{}, &os.PathError{Op: "statfs", Path: path, Err: err}
	}
	return Volume{
		Mount: unix.ByteSliceToString(s.Mntonname[:]), Kind: unix.ByteSliceToString(s.Fstypename[:]),
		ReadOnly: s.Flags&unix.MNT_RDONLY != 0,
		Free:     int64(s.Bavail) * int64(s.Bsize), Size: int64(s.Blocks) * int64(s.Bsize),
	}, nil
}
