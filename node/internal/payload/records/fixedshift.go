package records

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// surveySize is how many bytes of fixed-width text show whether its lines are equally long.
const surveySize = 32 << 10

// commonLength returns the length that all complete lines of printable ASCII have, or 0 unless there are several.
func commonLength(text []byte, skip int) (length int) {
	count := 0
	for number := 1; ; number++ {
		advance, line, _ := splitLines(text, false) // it never fails
		if advance == 0 {
			break
		}
		text = text[advance:]
		if number <= skip || len(bytes.TrimSpace(line)) == 0 || bytes.ContainsFunc(line, func(r rune) bool { return r < ' ' || r > '~' }) {
			continue
		}
		if count++; count > 1 && len(line) != length {
			return 0
		}
		length = len(line)
	}
	if count < 2 {
		return 0
	}
	return length
}

// noteEnd records whether the line that split has found lacks a line end.
func (f *fixed) noteEnd(split bufio.SplitFunc) bufio.SplitFunc {
	return func(data []byte, atEOF bool) (int, []byte, error) {
		advance, line, err := split(data, atEOF)
		f.unterminated = advance > 0 && advance == len(line)
		return advance, line, err
	}
}

// checkLength rejects a line whose values are shifted or cut. Only a file with equally long lines shows that.
func (f *fixed) checkLength(line string) error {
	if f.lineLength == 0 {
		return nil
	}
	// Where each record starts with its type, a short last line of another type is a trailer.
	hasOtherType := f.starts[0] == f.starts[1] && f.starts[1] != line[0]
	f.starts = [2]byte{f.starts[1], line[0]}
	length := 0
	for _, r := range line {
		length += f.width(r)
	}
	if length == f.lineLength {
		return nil
	}
	// Later characters cannot move a column.
	start := line[:min(len(line), f.lastStart)]
	switch {
	case len(line) == f.lineLength && !f.countsBytes && utf8.RuneCountInString(start) < len(start):
		return errors.New("the line is padded by bytes instead of characters, which shifts its columns; set file.byte_positions")
	case strings.ContainsFunc(start, func(r rune) bool { return r == '\t' || r == '\f' || length > f.lineLength && unicode.Is(unicode.Mn, r) }):
		return fmt.Errorf("the line has %d positions instead of %d, because a tab, page break or combining accent shifts its columns; correct the line", length, f.lineLength)
	case f.unterminated && !hasOtherType && length < min(f.lineLength, f.end):
		return fmt.Errorf("the last line ends after %d of %d positions, so the file seems truncated; check the system that sends it", length, f.lineLength)
	}
	return nil
}
