package records

import (
	"bytes"
	"errors"
	"io"
	"slices"
)

// errWindowFull ends a read when a decoder has buffered more than one record may have.
var errWindowFull = errors.New("the window is full")

// window sits between a text and a decoder. It retains what the decoder has read since the
// last release, which bounds the decoder's memory and gives records their text and line.
type window struct {
	from  io.Reader
	limit int
	held  []byte // a part of storage
	start int64  // offset of held in the text
	line  int    // at start
	cr    bool   // the byte before start is CR

	err     error // of from
	storage []byte
	outline *Outline // can be nil
}

// readSize limits how far a decoder reads ahead.
const readSize = 32 << 10

func newWindow(from io.Reader, o Options) *window {
	return &window{from: from, limit: o.limit(), line: 1, outline: o.Outline}
}

// Read implements [io.Reader].
func (w *window) Read(p []byte) (int, error) {
	from := len(w.held)
	err := w.fill(min(len(p), readSize))
	return copy(p, w.held[from:]), err
}

// fill appends up to size bytes. The error of the text is final.
func (w *window) fill(size int) error {
	if len(w.held) > w.limit+readSize {
		return errWindowFull
	}
	if w.err != nil {
		return w.err
	}
	length := len(w.held)
	if length+size > cap(w.held) { // reuse the space of the released text
		w.storage = slices.Grow(w.storage[:0], 2*(length+size))
		w.held = append(w.storage, w.held...)
	}
	var n int
	n, w.err = w.from.Read(w.held[length : length+size])
	w.held = w.held[:length+n]
	return w.err
}

// reach reads until the retained text has an index, and reports whether it does.
func (w *window) reach(index int) bool {
	for index >= len(w.held) {
		if w.fill(readSize) != nil {
			break
		}
	}
	return index < len(w.held)
}

// upTo returns the retained text before an offset. It is valid until the next read.
func (w *window) upTo(offset int64) []byte {
	return w.held[:min(max(offset-w.start, 0), int64(len(w.held)))]
}

// release drops the text before an offset.
func (w *window) release(offset int64) {
	w.outline.add(w.upTo(offset))
	w.drop(offset)
}

// releaseRecord is release for a text that is one record.
func (w *window) releaseRecord(offset int64) {
	w.outline.addRecord(w.upTo(offset))
	w.drop(offset)
}

func (w *window) drop(offset int64) {
	gone := w.upTo(offset)
	if len(gone) == 0 {
		return
	}
	w.line += bytes.Count(gone, []byte("\n"))
	if returns := bytes.Count(gone, []byte("\r")); returns > 0 {
		w.line += returns - bytes.Count(gone, []byte("\r\n"))
	}
	if w.cr && gone[0] == '\n' {
		w.line--
	}
	w.cr, w.held, w.start = gone[len(gone)-1] == '\r', w.held[len(gone):], w.start+int64(len(gone))
}
