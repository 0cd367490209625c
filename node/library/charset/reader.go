package charset

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
	"unicode/utf16"
	"unicode/utf8"

	"golang.org/x/text/transform"
)

// undecodable stands for bytes that the character set does not define. It is not valid UTF-8.
const undecodable = 0xFF

// NewReader converts a stream to UTF-8 without a byte order mark. Labels and byte order marks are
// those of [UTF8], and UTF-16 without a mark is recognized by its zero bytes if there is no label.
// Bytes that do not belong to the character set do not end the stream but yield invalid UTF-8,
// which the caller must check for.
func NewReader(label string, r io.Reader) (io.Reader, error) {
	buffered := bufio.NewReader(r)
	head, err := buffered.Peek(4)
	if err != nil && err != io.EOF { //nolint:errorlint // a wrapped one is a failure
		return nil, err
	}
	name, mark := normal(label), 0
	switch {
	case bytes.HasPrefix(head, bomUTF8):
		name, mark = "utf-8", len(bomUTF8)
	case bytes.HasPrefix(head, bomUTF16BE):
		name, mark = "utf-16be", len(bomUTF16BE)
	case bytes.HasPrefix(head, bomUTF16LE):
		name, mark = "utf-16le", len(bomUTF16LE)
	case label != "" || len(head) < 4:
	case head[0]|head[2] == 0 && head[1] != 0 && head[3] != 0:
		name = "utf-16be"
	case head[1]|head[3] == 0 && head[0] != 0 && head[2] != 0:
		name = "utf-16le"
	}
	_, _ = buffered.Discard(mark) // these bytes are buffered
	switch name {
	case "utf-8":
		return buffered, nil
	case "utf-16", "utf-16be":
		return transform.NewReader(buffered, utf16Decoder{order: binary.BigEndian}), nil
	case "utf-16le":
		return transform.NewReader(buffered, utf16Decoder{order: binary.LittleEndian}), nil
	}
	enc, err := find(name, label)
	if err != nil {
		return nil, err
	}
	return transform.NewReader(buffered, strictDecoder{enc.NewDecoder()}), nil
}

// strictDecoder makes a decoder's replacement characters invalid.
type strictDecoder struct{ transform.Transformer }

// Transform implements [transform.Transformer].
func (d strictDecoder) Transform(dst, src []byte, atEOF bool) (written, read int, err error) {
	written, read, err = d.Transformer.Transform(dst, src, atEOF)
	for rest := dst[:written]; ; {
		at := bytes.Index(rest, []byte("\uFFFD"))
		if at < 0 {
			return written, read, err
		}
		rest[at], rest = undecodable, rest[at+1:]
	}
}

// utf16Decoder tells a lone surrogate from U+FFFD, which the decoder of x/text does not.
type utf16Decoder struct {
	transform.NopResetter
	order binary.ByteOrder
}

// Transform implements [transform.Transformer].
func (d utf16Decoder) Transform(dst, src []byte, atEOF bool) (written, read int, err error) {
	for read < len(src) {
		rest := src[read:]
		switch {
		case len(dst)-written < utf8.UTFMax:
			return written, read, transform.ErrShortDst
		case len(rest) < 4 && !atEOF:
			return written, read, transform.ErrShortSrc
		}
		r, size := rune(-1), min(len(rest), 2)
		if size == 2 {
			r = rune(d.order.Uint16(rest))
		}
		if utf16.IsSurrogate(r) && len(rest) >= 4 {
			if pair := utf16.DecodeRune(r, rune(d.order.Uint16(rest[2:]))); pair != utf8.RuneError {
				r, size = pair, 4
			}
		}
		read += size
		if utf8.ValidRune(r) {
			written += utf8.EncodeRune(dst[written:], r)
		} else {
			dst[written] = undecodable
			written++
		}
	}
	return written, read, nil
}
