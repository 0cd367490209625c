package datadir

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/gofrs/flock"

	"signalbox.internal/node/config"
	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/sqldb/volume"
)

// The files whose locks say that a node, or the nodes of one box, run on a folder.
const (
	lockFile    = "node.lock"
	boxLockFile = "up.lock"
)

// LockFiles are what [Lock] leaves in a folder.
func LockFiles(dir string) []string {
	return []string{filepath.Join(dir, lockFile), pidFile(dir, lockFile)}
}

// pidFile has the number of the process that holds a lock.
func pidFile(dir, file string) string { return filepath.Join(dir, file+".pid") }

// Lock takes the folder of a node for this process, until release, or says which process
// has it. The operating system drops it with the process, so a killed node leaves no
// stale lock.
func Lock(dir string) (release func() error, err error) { return lockBy(dir, lockFile) }

// LockBox takes the folder of the nodes of one box for this process, until
// release, or says which process has it.
func LockBox(dir string) (release func() error, err error) {
	if err := atomicfile.MkdirPrivate(dir); err != nil {
		return nil, fmt.Errorf("lock data directory %s: %w", dir, err)
	}
	return lockBy(dir, boxLockFile)
}

func lockBy(dir, file string) (release func() error, err error) {
	lock := flock.New(filepath.Join(dir, file), flock.SetPermissions(0o600))
	var ok bool
	err = hostfs.Retry(func() (err error) {
		ok, err = lock.TryLock()
		return err
	})
	advisory := runtime.GOOS != "windows"                     // there, a lock would make the settings unreadable
	if err != nil && advisory && volume.Why(dir, err) != "" { // there is no room for the lock's file: another that is there does
		lock = flock.New(filepath.Join(dir, config.FileName), flock.SetFlag(os.O_RDONLY))
		ok, err = lock.TryLock()
	}
	if err != nil {
		return nil, fmt.Errorf("lock data directory %s: %w", dir, err)
	}
	if !ok {
		holder := "another process"
		if pid, err := os.ReadFile(pidFile(dir, file)); err == nil && len(pid) > 0 {
			holder = "process " + strings.TrimSpace(string(pid))
		}
		return nil, fmt.Errorf("the data directory %s is in use by %s; stop that node or choose another directory with --dir", dir, holder)
	}
	if pid := fmt.Appendln(nil, os.Getpid()); overwrite(pidFile(dir, file), pid) != nil { // in place, to retain its block
		_ = os.WriteFile(pidFile(dir, file), pid, 0o600) // only the message above needs it
	}
	return lock.Unlock, nil
}
