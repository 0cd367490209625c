package sql

import (
	"encoding/binary"
	"sync"

	"github.com/ncruces/go-sqlite3"
	"github.com/ncruces/go-sqlite3/util/vfsutil"
	"github.com/ncruces/go-sqlite3/vfs"
)

const (
	walFrameHeaderSize = 24
	maxWALBuffer       = 256 << 10
)

// bufferedVFS registers the file system whose write-ahead logs are a [walFile], and returns its name.
var bufferedVFS = sync.OnceValue(func() string {
	const name = "buffered-wal"
	vfs.Register(name, walVFS{vfs.Find("")})
	return name
})

type walVFS struct{ vfs.VFS }

// OpenFilename implements [vfs.VFSFilename].
func (v walVFS) OpenFilename(name *vfs.Filename, flags vfs.OpenFlag) (vfs.File, vfs.OpenFlag, error) {
	file, flags, err := vfsutil.WrapOpenFilename(v.VFS, name, flags)
	if err != nil || flags&vfs.OPEN_WAL == 0 {
		return file, flags, err
	}
	return &walFile{File: file}, flags, nil
}

// walFile is the write-ahead log of one connection. It combines the frames of a commit, for each of which SQLite writes
// the page and then the header before it. The header of the commit frame follows all other writes, and ends the
// buffering, so neither readers nor the recovery after a crash can tell the difference.
type walFile struct {
	vfs.File
	isBuffering bool
	frames      extent // complete and adjacent
	last        extent // a later write, usually a page whose header follows
}

// extent is data that has not been written.
type extent struct {
	offset int64
	data   []byte
}

func (e *extent) end() int64 { return e.offset + int64(len(e.data)) }

func (e *extent) discard() { e.data = e.data[:0] }

func (e *extent) moveTo(file vfs.File) error {
	if len(e.data) == 0 {
		return nil
	}
	defer e.discard()
	_, err := file.WriteAt(e.data, e.offset)
	return err
}

// bufferCommit buffers the frames of the COMMIT that conn runs next. Call the function directly after that statement.
func bufferCommit(conn *sqlite3.Conn) (end func()) {
	journal, _ := conn.FileControl("main", sqlite3.FCNTL_JOURNAL_POINTER) //nolint:errcheck // the commit works without a buffer
	wal, ok := journal.(*walFile)
	if !ok {
		return func() {}
	}
	wal.isBuffering = true
	return wal.endCommit
}

// endCommit discards the frames of a commit that was rolled back. Another connection may now own that part of the file.
func (w *walFile) endCommit() {
	w.isBuffering = false
	w.frames.discard()
	w.last.discard()
}

// WriteAt implements [vfs.File].
func (w *walFile) WriteAt(p []byte, offset int64) (int, error) {
	isHeader := len(p) == walFrameHeaderSize
	if isHeader && binary.BigEndian.Uint32(p[4:]) != 0 { // only a commit frame has the size of the database
		w.isBuffering = false
	}
	hasLast := len(w.last.data) > 0
	if w.isBuffering && hasLast && isHeader && offset+walFrameHeaderSize == w.last.offset {
		return len(p), w.addFrame(p, offset)
	}
	if !w.isBuffering || hasLast {
		if err := w.flush(); err != nil {
			return 0, err
		}
	}
	if !w.isBuffering {
		return w.File.WriteAt(p, offset)
	}
	w.last = extent{offset, append(w.last.data, p...)}
	return len(p), nil
}

// addFrame completes the last page with its header.
func (w *walFile) addFrame(header []byte, offset int64) error {
	defer w.last.discard()
	if offset != w.frames.end() || len(w.frames.data) >= maxWALBuffer {
		if err := w.frames.moveTo(w.File); err != nil {
			return err
		}
		w.frames.offset = offset
	}
	w.frames.data = append(append(w.frames.data, header...), w.last.data...)
	return nil
}

func (w *walFile) flush() error {
	defer w.last.discard()
	if err := w.frames.moveTo(w.File); err != nil {
		return err
	}
	return w.last.moveTo(w.File)
}

// ReadAt implements [vfs.File].
func (w *walFile) ReadAt(p []byte, offset int64) (int, error) {
	if err := w.flush(); err != nil {
		return 0, err
	}
	return w.File.ReadAt(p, offset)
}

// Sync implements [vfs.File].
func (w *walFile) Sync(flags vfs.SyncFlag) error {
	if err := w.flush(); err != nil {
		return err
	}
	return w.File.Sync(flags)
}
