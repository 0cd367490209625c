package logstore

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"

	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/syserr"
)

// segmentCount is how many segments the disk limit is divided into. The oldest is deleted to make
// space for a new one.
const segmentCount = 16

// diskLog is a directory of segment files, each named after its first sequence number.
type diskLog struct {
	dir   string
	limit atomic.Int64 // total bytes of all segments

	// Used only by the writing goroutine.
	path string // the active segment; if empty, the next write starts one
	size int64  // bytes in the active segment
}

// segment is one file of a diskLog.
type segment struct {
	firstSeq uint64 // sequence number of its first line
	path     string
	info     fs.FileInfo
}

// list returns the segments, oldest first. It ignores other files.
func (d *diskLog) list() []segment {
	entries, err := os.ReadDir(d.dir)
	if err != nil {
		return nil // not created yet
	}
	var out []segment
	for _, e := range entries {
		f := segment{path: filepath.Join(d.dir, e.Name())}
		if n, err := fmt.Sscanf(e.Name(), "%020d.jsonl", &f.firstSeq); n != 1 || err != nil {
			continue
		}
		if f.info, err = e.Info(); err == nil {
			out = append(out, f)
		}
	}
	slices.SortFunc(out, func(a, b segment) int { return cmp.Compare(a.firstSeq, b.firstSeq) })
	return out
}

// lastSeq returns the sequence number of the newest readable line, or 0 if there is none.
func (d *diskLog) lastSeq() uint64 {
	for _, f := range slices.Backward(d.list()) {
		text, err := os.ReadFile(f.path)
		if err != nil {
			continue
		}
		for len(text) > 0 {
			start := bytes.LastIndexByte(text[:len(text)-1], '\n') + 1
			if n, ok := parseSeq(text[start:]); ok {
				return n
			}
			text = text[:start]
		}
	}
	return 0
}

// write appends whole lines; firstSeq is the sequence number of the first one. A partial write is rolled back.
// If the rollback fails too, the next write starts a new segment.
func (d *diskLog) write(firstSeq uint64, text []byte) error {
	segmentSize := d.limit.Load() / segmentCount
	if d.path == "" || d.size > 0 && d.size+int64(len(text)) > segmentSize {
		d.evictFor(max(segmentSize, int64(len(text))))
		d.path, d.size = filepath.Join(d.dir, fmt.Sprintf("%020d.jsonl", firstSeq)), 0
	}
	err := d.appendToSegment(text)
	if errors.Is(err, fs.ErrNotExist) { // the directory is missing
		if err = os.Mkdir(d.dir, 0o700); err == nil {
			err = d.appendToSegment(text)
		}
	}
	if all := d.list(); syserr.Is(err, syserr.DiskFull) && len(all) > 1 {
		err = errors.Join(err, hostfs.Remove(all[0].path)) // free space for the retry: new lines matter more
	}
	return err
}

// appendToSegment appends text to the active segment and rolls back a partial write.
func (d *diskLog) appendToSegment(text []byte) error {
	f, err := os.OpenFile(d.path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	if _, err = f.Write(text); err != nil {
		if hostfs.Truncate(f, d.size) != nil {
			d.path = "" // it ends in a partial line
		}
		return errors.Join(err, f.Close())
	}
	d.size += int64(len(text))
	return f.Close()
}

// evictFor deletes the oldest segments until n more bytes fit.
func (d *diskLog) evictFor(n int64) {
	all := d.list()
	for _, f := range all {
		n += f.info.Size()
	}
	for _, f := range all {
		if n <= d.limit.Load() || hostfs.Remove(f.path) != nil {
			return
		}
		n -= f.info.Size()
	}
}
