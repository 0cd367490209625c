// Package writebehind spares the disk that a SQLite database is on: what is committed stays in
// memory for a while, and of a page that changed many times the disk gets the last one. A crash
// takes the newest transactions, whole ones only, so it is for databases whose end can be made
// again from elsewhere. The files are ordinary ones at any time.
//
// It offers [Files], a file system for SQLite.
package writebehind

import (
	"errors"
	"io"
	"os"
	"slices"
	"sync"

	"github.com/ncruces/go-sqlite3"
	"github.com/ncruces/go-sqlite3/util/vfsutil"
	"github.com/ncruces/go-sqlite3/vfs"

	"signalbox.internal/odb/sqliteuri"
)

// Files is a file system that keeps the write-ahead logs of its databases in memory. What they
// hold gets to the disk with each checkpoint, when a database is closed, and by [Files.Save].
// No other process may write to its databases meanwhile.
type Files struct {
	vfs.VFS
	name string

	mu   sync.Mutex
	logs map[string]*log
}

// New makes a file system that databases are opened in by its name, until it is closed.
func New(name string) *Files {
	f := &Files{VFS: vfs.Find(""), name: name, logs: map[string]*log{}}
	vfs.Register(name, f)
	return f
}

// Name is what the parameter vfs of a database's address has to be.
func (f *Files) Name() string { return f.name }

// Close forgets the file system. Its databases have to be closed before.
func (f *Files) Close() { vfs.Unregister(f.name) }

// Save returns when everything that is committed is on the disk.
func (f *Files) Save() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	var errs []error
	for _, l := range f.logs {
		l.saving.Lock()
		if len(l.files) > 0 {
			errs = append(errs, l.save(l.files[0].File))
		}
		l.saving.Unlock()
	}
	return errors.Join(errs...)
}

// OpenFilename implements [vfs.VFSFilename].
func (f *Files) OpenFilename(name *vfs.Filename, flags vfs.OpenFlag) (vfs.File, vfs.OpenFlag, error) {
	opened, flags, err := vfsutil.WrapOpenFilename(f.VFS, name, flags)
	if err == nil && flags&vfs.OPEN_MAIN_DB != 0 && name.String() != "" {
		return &database{opened, vfs.NewSharedMemory(name.String()+"-own-shm", flags)}, flags, nil
	}
	if err != nil || flags&vfs.OPEN_WAL == 0 {
		return opened, flags, err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	path := name.String()
	l := f.logs[path]
	if l == nil {
		l = &log{pages: memory{name: path + "-rest"}}
		f.logs[path] = l
	}
	x := &file{File: opened, log: l}
	l.saving.Lock()
	defer l.saving.Unlock()
	l.files = append(l.files, x)
	return x, flags, nil
}

// Delete implements [vfs.VFS].
func (f *Files) Delete(name string, syncDir bool) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if l := f.logs[name]; l != nil {
		l.saving.Lock()
		l.truncate(0)
		l.saving.Unlock()
		delete(f.logs, name)
	}
	return f.VFS.Delete(name, syncDir)
}

// database is the file of one. The index of its write-ahead log is not for others: who opens it
// by the usual file system finds what is on the disk.
type database struct {
	vfs.File
	index vfs.SharedMemory
}

// SharedMemory implements [vfs.FileSharedMemory].
func (d *database) SharedMemory() vfs.SharedMemory { return d.index }

// LockState implements [vfs.FileLockState].
func (d *database) LockState() vfs.LockLevel { return vfsutil.WrapLockState(d.File) }

// SizeHint implements [vfs.FileSizeHint].
func (d *database) SizeHint(size int64) error { return vfsutil.WrapSizeHint(d.File, size) }

// HasMoved implements [vfs.FileHasMoved].
func (d *database) HasMoved() (bool, error) { return vfsutil.WrapHasMoved(d.File) }

// Close implements [vfs.File].
func (d *database) Close() error {
	if d.index != nil {
		_ = d.index.Close() // it may never have been opened
	}
	return d.File.Close()
}

// file is a write-ahead log as a connection has it open.
type file struct {
	vfs.File
	log *log
}

// Close implements [vfs.File].
func (x *file) Close() error {
	x.log.saving.Lock()
	x.log.files = slices.DeleteFunc(x.log.files, func(o *file) bool { return o == x })
	x.log.saving.Unlock()
	return x.File.Close()
}

// ReadAt implements [vfs.File].
func (x *file) ReadAt(p []byte, off int64) (int, error) {
	err := x.log.read(p, off)
	if errors.Is(err, errShort) {
		return 0, io.EOF
	}
	if err != nil {
		return 0, err
	}
	return len(p), nil
}

// WriteAt implements [vfs.File].
func (x *file) WriteAt(p []byte, off int64) (int, error) {
	if err := x.log.write(p, off); err != nil {
		return 0, err
	}
	return len(p), nil
}

// Truncate implements [vfs.File].
func (x *file) Truncate(size int64) error {
	x.log.saving.Lock()
	defer x.log.saving.Unlock()
	x.log.truncate(size)
	if size > 0 { // the disk has less anyway
		return nil
	}
	return x.File.Truncate(0)
}

// Size implements [vfs.File].
func (x *file) Size() (int64, error) { return x.log.size(), nil }

// Sync implements [vfs.File]. SQLite calls it before it changes the database.
func (x *file) Sync(vfs.SyncFlag) error {
	x.log.saving.Lock()
	defer x.log.saving.Unlock()
	return x.log.save(x.File)
}

// Recover puts what a crash left in the write-ahead log of a database into the database: it is
// to be called before one is opened here.
func Recover(path string) error {
	if left, err := os.Stat(path + "-wal"); errors.Is(err, os.ErrNotExist) || err == nil && left.Size() == 0 {
		return nil
	}
	c, err := sqlite3.Open(sqliteuri.Of(path, nil))
	if err != nil {
		return err
	}
	return errors.Join(c.Exec(`PRAGMA busy_timeout = 10000; PRAGMA wal_checkpoint(TRUNCATE)`), c.Close())
}
