package hl7

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"io"
	"strings"

	"signalbox.internal/node/library/fault"
)

const (
	byteOrderMark = "\ufeff"
	startBlock    = "\x0b" // of MLLP
	endBlock      = "\x1c"
	// filler is what files have around messages, except for blanks: also NUL and the end mark of DOS.
	filler = startBlock + endBlock + byteOrderMark + "\x00\x1a"

	maxLine = 16 << 20
)

// line is a line of a file, or the part of one before or from a header.
type line struct {
	number int
	text   string
	gap    string // the line ends, blanks and filler after it
}

func (l line) isTerminated() bool { return strings.ContainsAny(l.gap, "\r\n"+endBlock) }

// lineReader reads the lines of a file in any character set that includes ASCII.
type lineReader struct {
	scanner *bufio.Scanner
	rest    line // what follows a header inside the previous line
	ends    int
}

func newLineReader(r io.Reader) *lineReader {
	scanner := bufio.NewScanner(r)
	scanner.Buffer(make([]byte, 0, 16<<10), maxLine)
	scanner.Split(func(data []byte, atEOF bool) (int, []byte, error) {
		var rest []byte
		if end := bytes.IndexAny(data, "\r\n"+endBlock); end >= 0 {
			rest = bytes.TrimLeft(data[end:], blank+filler)
		}
		if len(data) == 0 || !atEOF && len(rest) < len(byteOrderMark) {
			return 0, nil, nil
		}
		return len(data) - len(rest), data[:len(data)-len(rest)], nil
	})
	return &lineReader{scanner: scanner}
}

// next returns io.EOF after the last line. Only the first line can have an empty text.
func (r *lineReader) next() (l line, err error) {
	if l, r.rest = r.rest, (line{}); l.text == "" {
		if l, err = r.scan(); err != nil {
			return l, err
		}
	}
	start := len(l.text) - len(strings.TrimLeft(l.text, blank+filler))
	if start == len(l.text) {
		return line{l.number, "", l.text + l.gap}, nil
	}
	if start > 0 {
		r.rest = line{l.number, l.text[start:], l.gap}
		return line{l.number, "", l.text[:start]}, nil
	}
	if at := indexHeader(l.text, standardHeader); at > 0 {
		r.rest = line{l.number, l.text[at:], l.gap}
		l.text, l.gap = l.text[:at], ""
	}
	if l.gap == "" {
		text := strings.TrimRight(l.text, filler)
		l.text, l.gap = text, l.text[len(text):]
	}
	return l, nil
}

func (r *lineReader) scan() (line, error) {
	found := r.scanner.Scan()
	if err := r.scanner.Err(); errors.Is(err, bufio.ErrTooLong) {
		return line{}, fault.New(codeLimit, "line %d is longer than %d bytes", r.ends+1, maxLine)
	} else if err != nil || !found { // before a read error, the scanner returns the incomplete line
		return line{}, cmp.Or(err, io.EOF)
	}
	l := line{number: r.ends + 1, text: r.scanner.Text()}
	if end := strings.IndexAny(l.text, "\r\n"+endBlock); end >= 0 {
		l.text, l.gap = l.text[:end], l.text[end:]
	}
	r.ends += strings.Count(l.gap, "\r") + strings.Count(l.gap, "\n") - strings.Count(l.gap, "\r\n")
	return l, nil
}
