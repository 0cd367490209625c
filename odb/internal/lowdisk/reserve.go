// Package lowdisk keeps SQLite databases usable on a disk that is full or nearly full. It sizes
// the reserve, holds emergency space in a file, and frees space in closed databases. It does not
// decide which writes are rejected.
package lowdisk

import (
	"math"
	"os"

	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/sqldb/volume"
)

// Disk is the space of a file system in bytes.
type Disk struct {
	Free    int64
	Reserve int64 // the part of the free space that new messages must not use
}

// Of measures the file system of a directory. An unknown one has no practical limit. The reserve
// is 5% of the disk, between 8 and 256 MiB, but at most a quarter of it.
func Of(dir string) Disk {
	used, free := volume.Space(dir)
	size := used + free
	if size == 0 {
		return Disk{Free: math.MaxInt64 / 4}
	}
	return Disk{Free: free, Reserve: min(max(size/20, 8<<20), 256<<20, size/4)}
}

// Low reports whether the reserve is in use.
func (d Disk) Low() bool { return d.Free < d.Reserve }

// Critical reports whether more than half of the reserve is in use.
func (d Disk) Critical() bool { return d.Free < d.Reserve/2 }

// maxBallast covers a write-ahead log and its checkpoint.
const maxBallast = 8 << 20

// Ballast is the path of a file that holds space in case another program fills the disk.
type Ballast string

// Ensure creates the file if it is missing and fits outside the reserve. It is best effort.
func (b Ballast) Ensure(d Disk) {
	size := min(d.Reserve/2, maxBallast)
	if size == 0 || d.Free < d.Reserve+size || Size(string(b)) > 0 {
		return
	}
	f, err := os.OpenFile(string(b), os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return
	}
	if allocate(f, size) != nil {
		_, _ = f.Write(make([]byte, size))
	}
	_ = f.Close()
}

// Release deletes the file and reports whether it existed.
func (b Ballast) Release() bool { return hostfs.Remove(string(b)) == nil }

// Size returns the length of a file, or 0 if it cannot be determined.
func Size(path string) int64 {
	info, err := os.Stat(path)
	if err != nil {
		return 0
	}
	return info.Size()
}
