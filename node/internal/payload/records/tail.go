package records

import (
	"bytes"
	"io"
	"strings"
)

// tail retains the last bytes that were read.
type tail struct {
	from io.Reader
	last [4]byte
}

// Read implements [io.Reader].
func (t *tail) Read(p []byte) (int, error) {
	n, err := t.from.Read(p)
	for _, b := range p[max(n-len(t.last), 0):n] {
		t.last = [4]byte{t.last[1], t.last[2], t.last[3], b}
	}
	return n, err
}

// EndsLine reports whether the current document, which must have been read completely, ends with a line break.
func (f *File) EndsLine() bool {
	last := bytes.TrimRight(f.tail.last[:], "\x00\x1a") // of UTF-16, and the end mark of DOS
	return bytes.HasSuffix(last, []byte("\n")) || bytes.HasSuffix(last, []byte("\r"))
}

// MayBeCut reports whether the last record of the current document would also be valid if its end were missing.
func (f *File) MayBeCut(last Record) bool {
	r, ok := f.reader.(interface{ MayBeCut(line string) bool })
	return ok && last.Err == nil && r.MayBeCut(last.Raw)
}

// MayBeCut implements [File.MayBeCut].
func (table) MayBeCut(line string) bool {
	return !strings.HasSuffix(line, `"`) || strings.Count(line, `"`)%2 == 1
}

// MayBeCut implements [File.MayBeCut].
func (l *lines) MayBeCut(line string) bool { return l.isWhole == nil || !l.isWhole(line) }

func (f *fixed) hasFullWidth(line string) bool { return f.length([]byte(line)) >= f.end }
