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
	if len(w.held) > w.limit+readSize {
		return 0, errWindowFull
	}
	n, err := w.from.Read(p[:min(len(p), readSize)])
	if len(w.held)+n > cap(w.held) { // reuse the space of the released text
		w.storage = slices.Grow(w.storage[:0], 2*(len(w.held)+n))
		w.held = append(w.storage, w.held...)
	}
	w.held = append(w.held, p[:n]...)
	return n, err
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
