package records

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"unicode/utf8"

	"signalbox.internal/node/library/charset"
	"signalbox.internal/odb/textfile"
)

// InsideCharacter is the offset of a position that is not the first of its character.
const InsideCharacter = -1

// Positions locates the positions of fixed-width text, which are characters or the bytes of the file.
type Positions struct {
	width   func(rune) int // the number of positions that a character occupies
	offsets []int
}

// ReadPositions reads the lines of fixed-width text, without a value.
func ReadPositions(r io.Reader, o Options) (Reader, *Positions, error) {
	text, p, err := openPositions(r, o)
	if err != nil {
		return nil, nil, err
	}
	split := lineSplitter()
	if o.RecordLength > 0 {
		split = p.splitLength(o.RecordLength)
	}
	return scanLines(text, o, split, func(string) (any, error) { return nil, nil }), p, nil
}

func openPositions(r io.Reader, o Options) (text io.Reader, _ *Positions, _ error) {
	p, buffered := &Positions{width: func(rune) int { return 1 }}, bufio.NewReader(r)
	if o.BytePositions {
		head, err := buffered.Peek(4)
		if err != nil && err != io.EOF { //nolint:errorlint // a wrapped one is a failure
			return nil, nil, err
		}
		p.width = encodedWidth(o.Charset, head)
	}
	text, err := charset.NewReader(o.Charset, buffered)
	return text, p, err
}

// FollowsASCII reports whether each position of an ASCII line is its offset.
func (p *Positions) FollowsASCII() bool { return p.width('a') == 1 }

// Offsets returns the offset in a line of each position up to end, from 0, and then the line's length. The next call
// overwrites the result.
func (p *Positions) Offsets(line string, end int) []int {
	p.offsets = p.offsets[:0]
	for offset, r := range line {
		if len(p.offsets) > end {
			break
		}
		p.offsets = append(p.offsets, offset)
		for range p.width(r) - 1 {
			p.offsets = append(p.offsets, InsideCharacter)
		}
	}
	p.offsets = append(p.offsets, len(line))
	return p.offsets
}

// encodedWidth returns a function that gives the bytes of a character in a file with this start.
func encodedWidth(label string, head []byte) func(rune) int {
	switch {
	case textfile.IsUTF16(head), label == "" && bytes.Count(head, []byte{0}) == 2:
		label = "utf-16le"
	case label == "", bytes.HasPrefix(head, []byte(textfile.Mark)):
		return utf8.RuneLen
	}
	mark, _ := charset.Encode(label, nil) // reading reports an unknown character set
	widths := map[rune]int{}
	return func(r rune) int {
		width, known := widths[r]
		if !known {
			encoded, _ := charset.Encode(label, []byte(string(r))) // it was decoded from this set
			width = max(1, len(encoded)-len(mark))
			if len(widths) < 1<<16 {
				widths[r] = width
			}
		}
		return width
	}
}

// splitLength splits text into records of one length. Line ends between them are ignored.
func (p *Positions) splitLength(length int) bufio.SplitFunc {
	const advice = "check file.record_length and file.byte_positions"
	record := 1
	return func(data []byte, atEOF bool) (int, []byte, error) {
		rest := bytes.TrimLeft(data, "\r\n"+nel)
		end, positions := 0, 0
		for positions < length && end < len(rest) && (atEOF || utf8.FullRune(rest[end:])) {
			r, size := utf8.DecodeRune(rest[end:])
			if r == utf8.RuneError && size == 1 { // its width is unknown, and so is the start of the next record
				return 0, nil, fmt.Errorf("record %d: %w", record, errEncoding)
			}
			if r == '\r' || r == '\n' {
				break
			}
			end, positions = end+size, positions+p.width(r)
		}
		switch {
		case positions == length:
			record++
			return len(data) - len(rest) + end, rest[:end], nil
		case positions > length:
			return 0, nil, fmt.Errorf("record %d ends inside a character; %s", record, advice)
		case !atEOF && !bytes.ContainsAny(rest[end:], "\r\n"), len(bytes.Trim(rest, " \r\n\x1a")) == 0:
			return len(data) - len(rest), nil, nil
		}
		return 0, nil, fmt.Errorf("record %d ends after %d of %d positions; if the file is complete, %s", record, positions, length, advice)
	}
}
