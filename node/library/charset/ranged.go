package charset

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"slices"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/transform"

	"signalbox.internal/odb/textfile"
)

// Range returns, as UTF-8, the characters of source whose last byte is within length bytes from
// offset. The texts of consecutive ranges therefore join to the text of the whole source, whatever
// their lengths. Labels, byte order marks and error codes are those of [UTF8]. An error of source
// is returned unchanged.
func Range(label string, source *io.SectionReader, offset, length int64) ([]byte, error) {
	r := byteRange{source: source, from: min(offset, source.Size())}
	r.to = r.from + min(length, source.Size()-r.from)
	head, err := r.read(0, min(source.Size(), int64(len(textfile.Mark))))
	if err != nil {
		return nil, err
	}
	if r.set, err = choose(label, head); err != nil {
		return nil, err
	}
	r.first = int64(r.set.mark)
	r.from, r.to = max(r.from, r.first), max(r.to, r.first)
	_, isCodePage := r.set.Encoding.(*charmap.Charmap)
	switch {
	case r.set.Encoding == textfile.UTF8:
		return r.aligned(r.startUTF8)
	case r.set.Encoding == textfile.UTF16BE:
		return r.utf16(binary.BigEndian)
	case r.set.Encoding == textfile.UTF16LE:
		return r.utf16(binary.LittleEndian)
	case isCodePage, r.set.name == "us-ascii":
		return r.aligned(nil)
	}
	return r.multiByte(r.set.Encoding)
}

type byteRange struct {
	source   *io.SectionReader
	set      characterSet
	first    int64 // where the text starts, after a byte order mark
	from, to int64
}

func (r byteRange) read(from, to int64) ([]byte, error) {
	data := make([]byte, to-from)
	_, err := io.ReadFull(io.NewSectionReader(r.source, from, to-from), data)
	return data, err
}

// aligned decodes the range after moving both ends back to the start of their character.
// start is nil if every byte is a character.
func (r byteRange) aligned(start func(int64) (int64, error)) ([]byte, error) {
	ends := [2]int64{r.from, r.to}
	for i, at := range ends {
		if start != nil && at > r.first && at < r.source.Size() {
			var err error
			if ends[i], err = start(at); err != nil {
				return nil, err
			}
		}
	}
	data, err := r.read(ends[0], max(ends[0], ends[1]))
	if err != nil {
		return nil, err
	}
	text, err := textfile.Convert(data, r.set.Encoding)
	return text, r.set.explain(err, int(ends[0]))
}

func (r byteRange) startUTF8(at int64) (int64, error) {
	from := max(r.first, at-utf8.UTFMax+1)
	data, err := r.read(from, at+1)
	for i, b := range slices.Backward(data) {
		if utf8.RuneStart(b) {
			return from + int64(i), err
		}
	}
	return at, err
}

func (r byteRange) utf16(order binary.ByteOrder) ([]byte, error) {
	return r.aligned(func(at int64) (int64, error) {
		if at -= at % 2; at == r.first {
			return at, nil
		}
		before, err := r.read(at-2, at)
		if order.Uint16(before)&0xFC00 == 0xD800 { // the first half of a surrogate pair
			at -= 2
		}
		return at, err
	})
}

// multiByte decodes an East Asian character set. A byte alone does not show whether it starts a
// character, so decoding starts at an earlier position where the decoder's state is known.
func (r byteRange) multiByte(enc encoding.Encoding) ([]byte, error) {
	at, err := r.resync(enc)
	if err != nil {
		return nil, err
	}
	const chunk = 64 << 10
	decoder, out := textfile.NewDecoder(enc), make([]byte, 4*(min(chunk, r.to-at)+utf8.UTFMax))
	var text, pending []byte
	for r.from < r.to && at < r.to {
		end := min(at+chunk, r.to)
		if at < r.from {
			end = min(end, r.from)
		}
		data, err := r.read(at, end)
		if err != nil {
			return nil, err
		}
		pending = append(pending, data...)
		written, used, err := decoder.Transform(out, pending, end == r.source.Size())
		if err != nil && !errors.Is(err, transform.ErrShortSrc) {
			return nil, r.set.invalid(int(end) - len(pending) + used)
		}
		if at >= r.from {
			if !utf8.Valid(out[:written]) {
				before, _, _ := transform.Bytes(enc.NewEncoder(), out[:bytes.IndexRune(out[:written], utf8.RuneError)])
				return nil, r.set.invalid(int(end) - len(pending) + min(len(before), len(pending)-1))
			}
			text = append(text, out[:written]...)
		}
		at, pending = end, pending[used:]
	}
	return text, nil
}

// resync returns a position shortly before the range at which a new decoder can start.
func (r byteRange) resync(enc encoding.Encoding) (int64, error) {
	const window, escape = 4 << 10, 0x1B
	const lookahead = 8 // a decoder may report an invalid sequence only this many bytes later
	for end := r.from - lookahead; end > 0; end -= window {
		from := max(0, end-window-1)
		data, err := r.read(from, end)
		if err != nil {
			return 0, err
		}
		for i := len(data) - 1; i > 0; i-- {
			switch b := data[i]; {
			case enc == japanese.ISO2022JP && b == escape:
				return from + int64(i), nil
			case enc == japanese.ISO2022JP, enc == simplifiedchinese.HZGB2312: // a line starts in ASCII
				if b == '\n' && data[i-1] != '~' {
					return from + int64(i) + 1, nil
				}
			case b < utf8.RuneSelf && (b < '0' || b > '9'): // ends a character; GB18030 has digits inside some
				return from + int64(i) + 1, nil
			}
		}
	}
	return 0, nil
}
