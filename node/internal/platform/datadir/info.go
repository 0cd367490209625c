package datadir

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/sqldb/volume"
)

// reusePIDFile stores [Info] in the disk block of the lock's PID file, which only improves an error
// message. Commands can then find a node that started on a full disk.
func (f *Folder) reusePIDFile(content []byte) bool {
	spare := pidFile(f.dir, lockFile)
	return volume.Tight(f.dir) && overwrite(spare, content) == nil && hostfs.Rename(spare, filepath.Join(f.dir, Info)) == nil
}

// RemoveInfo removes [Info]. If it uses the PID file's block, it returns that for the next start.
func RemoveInfo(dir string) error {
	spare := pidFile(dir, lockFile)
	if _, err := os.Stat(spare); errors.Is(err, fs.ErrNotExist) && hostfs.Rename(filepath.Join(dir, Info), spare) == nil {
		return nil
	}
	return Remove(dir, Info)
}
