package charset

import (
	"bytes"
	"encoding/binary"
	"errors"
	"strconv"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/transform"

	"signalbox.internal/node/library/fault"
	"signalbox.internal/odb/textfile"
)

// Encode writes UTF-8 text in a character set, the way back of UTF8. An empty label
// means UTF-8, "utf-16" means big endian after a byte order mark; no other set gets a
// mark. An unknown label has code "charset.unknown", text that is not UTF-8
// "charset.invalid", and a letter that the set does not have "charset.letter", with
// the letter and its place in Details. The result may share memory with text.
func Encode(label string, text []byte) ([]byte, error) {
	_, err := textfile.Convert(text, textfile.UTF8)
	if at, ok := errors.AsType[*textfile.Fault](err); ok {
		return nil, fault.New("charset.invalid", "byte %d is not valid in utf-8", at.Offset).
			With(map[string]any{"charset": "utf-8", "offset": at.Offset})
	}
	switch name := normal(label); name {
	case "utf-8":
		return text, nil
	case "us-ascii":
		for at, b := range text {
			if b >= utf8.RuneSelf {
				return nil, noLetter(name, text, at)
			}
		}
		return text, nil
	case "utf-16":
		return toUTF16([]byte{0xFE, 0xFF}, text, binary.BigEndian), nil
	case "utf-16be":
		return toUTF16(nil, text, binary.BigEndian), nil
	case "utf-16le":
		return toUTF16(nil, text, binary.LittleEndian), nil
	default:
		enc, err := find(name, label)
		if err != nil {
			return nil, err
		}
		if cm, ok := enc.(*charmap.Charmap); ok {
			return toOneByte(cm, name, text)
		}
		return toMany(enc, name, text)
	}
}

func noLetter(name string, text []byte, at int) error {
	r, _ := utf8.DecodeRune(text[at:])
	return fault.New("charset.letter", "%s (U+%04X) at byte %d cannot be encoded in %s; use utf-8 or another character set",
		strconv.QuoteRune(r), r, at, name).With(map[string]any{"charset": name, "letter": string(r), "offset": at})
}

func toUTF16(mark, text []byte, order binary.AppendByteOrder) []byte {
	out := append(make([]byte, 0, len(mark)+2*len(text)), mark...)
	for _, r := range string(text) {
		const beyond = 0x10000 // from here on a letter is a pair
		if r < beyond {
			out = order.AppendUint16(out, uint16(r))
			continue
		}
		r -= beyond
		out = order.AppendUint16(out, uint16(0xD800+r>>10))
		out = order.AppendUint16(out, uint16(0xDC00+r&0x3FF))
	}
	return out
}

func toOneByte(cm *charmap.Charmap, name string, text []byte) ([]byte, error) {
	out := make([]byte, 0, len(text))
	for at, r := range string(text) {
		b, ok := cm.EncodeRune(r)
		if !ok {
			return nil, noLetter(name, text, at)
		}
		out = append(out, b)
	}
	return out, nil
}

// toMany writes a set whose characters have several bytes. Some of them write a letter
// as a similar one (Shift JIS the yen sign as a backslash), so the result is read back.
func toMany(enc encoding.Encoding, name string, text []byte) ([]byte, error) {
	out, read, err := transform.Bytes(enc.NewEncoder(), text)
	if err != nil {
		return nil, noLetter(name, text, read)
	}
	again, _, err := transform.Bytes(enc.NewDecoder(), out)
	if err != nil || !bytes.Equal(again, text) {
		at := 0
		for at < min(len(again), len(text)) && again[at] == text[at] {
			at++
		}
		for at = min(at, len(text)-1); at > 0 && !utf8.RuneStart(text[at]); {
			at--
		}
		return nil, noLetter(name, text, at)
	}
	return out, nil
}
