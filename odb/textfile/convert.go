package textfile

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Mark is the byte order mark in UTF-8.
const Mark = "\ufeff"

// undecodable stands for bytes that an encoding does not define. It is not valid UTF-8.
const undecodable = 0xFF

// The encodings that a byte order mark can name.
var (
	UTF8    = unicode.UTF8
	UTF16BE = unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)
	UTF16LE = unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
)

// ToUTF8 returns data as UTF-8 without a byte order mark. A mark overrides the declared encoding.
// Bytes that the encoding does not define are a [*Fault]. The result may share memory with data.
func ToUTF8(data []byte, declared encoding.Encoding) ([]byte, error) {
	enc, mark := Marked(data, declared)
	text, err := Convert(data[mark:], enc)
	if fault, ok := errors.AsType[*Fault](err); ok {
		fault.Offset += mark
	}
	return text, err
}

// Convert is [ToUTF8] for a part of a text, in which U+FEFF is an ordinary character.
func Convert(data []byte, enc encoding.Encoding) ([]byte, error) {
	text := data
	if enc != UTF8 {
		var err error
		if text, _, err = transform.Bytes(NewDecoder(enc), data); err != nil {
			text = append(text, undecodable)
		}
	}
	if utf8.Valid(text) {
		return text, nil
	}
	valid := text[:validLength(text)]
	fault := newFault(string(valid), "the text is not valid UTF-8")
	fault.Offset = len(valid)
	if enc != UTF8 {
		fault.Reason = "the text is damaged, or continues in another encoding"
		_, fault.Offset, _ = enc.NewDecoder().Transform(valid, data, true) // it stops when valid is full
	}
	return nil, fault
}

// NewReader is [ToUTF8] for a stream. Undefined bytes do not end the stream but yield invalid
// UTF-8, so that the caller, which must check for it, can reject a single record.
func NewReader(r io.Reader, declared encoding.Encoding) (io.Reader, error) {
	buffered := bufio.NewReader(r)
	head, err := buffered.Peek(len(Mark))
	if err != nil && err != io.EOF { //nolint:errorlint // a wrapped one is a failure
		return nil, err
	}
	enc, mark := Marked(head, declared)
	_, _ = buffered.Discard(mark) // these bytes are buffered
	if enc == UTF8 {
		return buffered, nil
	}
	return transform.NewReader(buffered, NewDecoder(enc)), nil
}

// Marked returns the encoding that the byte order mark at the start of data names, and the mark's
// size. Without a mark, it returns declared and 0.
func Marked(data []byte, declared encoding.Encoding) (enc encoding.Encoding, size int) {
	switch {
	case bytes.HasPrefix(data, []byte(Mark)):
		return UTF8, len(Mark)
	case bytes.HasPrefix(data, []byte{0xFE, 0xFF}):
		return UTF16BE, 2
	case bytes.HasPrefix(data, []byte{0xFF, 0xFE}):
		return UTF16LE, 2
	}
	return declared, 0
}

// IsUTF16 reports whether data starts with a byte order mark of UTF-16.
func IsUTF16(data []byte) bool {
	enc, _ := Marked(data, UTF8)
	return enc != UTF8
}

// TrimMark removes the byte order mark from text that is already UTF-8, or is only inspected.
func TrimMark[T string | []byte](text T) T {
	if len(text) >= len(Mark) && string(text[:len(Mark)]) == Mark {
		return text[len(Mark):]
	}
	return text
}

// NewDecoder returns the decoder of enc, changed to yield invalid UTF-8 for undefined bytes.
// The original yields U+FFFD, which a text may also really contain.
func NewDecoder(enc encoding.Encoding) transform.Transformer {
	return strictDecoder{enc.NewDecoder(), enc}
}

type strictDecoder struct {
	transform.Transformer
	enc encoding.Encoding
}

// Transform implements [transform.Transformer].
func (d strictDecoder) Transform(dst, src []byte, atEOF bool) (written, read int, err error) {
	replacement := []byte("\ufffd")
	written, read, err = d.Transformer.Transform(dst, src, atEOF)
	text := dst[:written]
	if !bytes.Contains(text, replacement) {
		return written, read, err
	}
	// Only UTF-16 and GB18030 can encode U+FFFD. They have no state, so a second decoder can
	// repeat the work up to each one, and thus find the bytes that it came from.
	encoded, unsupported := d.enc.NewEncoder().Bytes(replacement)
	again := d.enc.NewDecoder()
	for at := bytes.Index(text, replacement); at >= 0; at = bytes.Index(text, replacement) {
		end := at + len(replacement)
		isReal := false
		if unsupported == nil {
			_, before, _ := again.Transform(text[:at], src, atEOF)
			_, size, _ := again.Transform(text[at:end], src[before:], atEOF)
			isReal, src = bytes.HasPrefix(src[before:], encoded), src[before+size:]
		}
		if !isReal {
			text[at] = undecodable
		}
		text = text[end:]
	}
	return written, read, err
}

// validLength returns the number of bytes before the first that is not valid UTF-8.
func validLength(text []byte) int {
	for at := 0; ; {
		r, size := utf8.DecodeRune(text[at:])
		if r == utf8.RuneError && size <= 1 {
			return at
		}
		at += size
	}
}
