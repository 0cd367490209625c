// Package charset turns bytes of a named character set into UTF-8 and back.
//
// It knows the sets of the IANA registry and of the web that have one meaning: all of
// ISO 8859, windows-125x, KOI8, DOS and Macintosh code pages, UTF-16, and those of
// East Asia. It does not guess: a set is named by the caller, by a byte order mark or
// by an XML declaration. What a set does not define is an error in both directions,
// never a replacement character.
// It imports only library/fault.
package charset

import (
	"bytes"
	"encoding/binary"
	"regexp"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
	"golang.org/x/text/transform"

	"signalbox.internal/node/library/fault"
)

var (
	bomUTF8    = []byte{0xEF, 0xBB, 0xBF}
	bomUTF16BE = []byte{0xFE, 0xFF}
	bomUTF16LE = []byte{0xFF, 0xFE}
)

// UTF8 gives data as UTF-8 without a byte order mark. A mark in data wins over the
// label; an empty label means UTF-8. An unknown label has code "charset.unknown",
// bytes that do not belong to the set have "charset.invalid". The result may share
// memory with data.
func UTF8(label string, data []byte) ([]byte, error) {
	switch {
	case bytes.HasPrefix(data, bomUTF8):
		return checkUTF8(data[len(bomUTF8):])
	case bytes.HasPrefix(data, bomUTF16BE):
		return fromUTF16(data[len(bomUTF16BE):], binary.BigEndian)
	case bytes.HasPrefix(data, bomUTF16LE):
		return fromUTF16(data[len(bomUTF16LE):], binary.LittleEndian)
	}
	switch name := normal(label); name {
	case "utf-8":
		return checkUTF8(data)
	case "us-ascii":
		return fromASCII(data)
	case "utf-16be", "utf-16":
		return fromUTF16(data, binary.BigEndian)
	case "utf-16le":
		return fromUTF16(data, binary.LittleEndian)
	default:
		enc, err := find(name, label)
		if err != nil {
			return nil, err
		}
		if cm, ok := enc.(*charmap.Charmap); ok {
			return fromOneByte(cm, name, data)
		}
		return fromMany(enc, name, data)
	}
}

// normal gives a label in lower case, the sets that are read here by one name each.
func normal(label string) string {
	name := strings.ToLower(strings.TrimSpace(label))
	if name == "" || name == "utf-8" {
		return "utf-8"
	}
	switch compact(name) {
	case "utf8", "utf8bom", "utf8sig", "utf8mb4":
		return "utf-8"
	case "ascii", "usascii":
		return "us-ascii"
	case "utf16":
		return "utf-16"
	case "utf16le":
		return "utf-16le"
	case "utf16be":
		return "utf-16be"
	case "latin9": // as PostgreSQL and Python call it
		return "iso-8859-15"
	case "ansi": // as Windows calls the code page of Western Europe and the Americas
		return "windows-1252"
	}
	return name
}

// compact removes the punctuation that people write in different ways.
func compact(name string) string {
	return strings.Map(func(r rune) rune {
		if r == '-' || r == '_' || r == ' ' {
			return -1
		}
		return r
	}, name)
}

var (
	windowsName = regexp.MustCompile(`^(?:windows|win|cp|ms|ansi)?(125\d|874)$`)
	isoName     = regexp.MustCompile(`^(?:iso)?8859(\d+)$`)
)

// respelled returns the registered spelling of a name such as Windows1252 or latin-1.
func respelled(name string) string {
	return isoName.ReplaceAllString(windowsName.ReplaceAllString(compact(name), "windows-$1"), "iso-8859-$1")
}

// find looks a set up. IANA's registry comes first, for the web takes windows-1252 for
// ISO-8859-1; the web's list adds the names that Windows, Java and .NET write.
func find(name, label string) (encoding.Encoding, error) {
	for _, try := range []string{name, strings.ReplaceAll(name, "_", "-"), respelled(name)} {
		if enc, err := ianaindex.IANA.Encoding(try); err == nil && enc != nil {
			return enc, nil
		}
		if enc, err := htmlindex.Get(try); err == nil && enc != encoding.Replacement && try != "x-user-defined" {
			return enc, nil
		}
	}
	return nil, fault.New("charset.unknown", "unknown character set %s", fault.Quote(label))
}

func invalid(name string, at int) error {
	return fault.New("charset.invalid", "byte %d is not valid in %s", at, name).
		With(map[string]any{"charset": name, "offset": at})
}

func checkUTF8(data []byte) ([]byte, error) {
	if utf8.Valid(data) {
		return data, nil
	}
	for at := 0; ; {
		r, size := utf8.DecodeRune(data[at:])
		if r == utf8.RuneError && size <= 1 {
			return nil, invalid("utf-8", at)
		}
		at += size
	}
}

func fromASCII(data []byte) ([]byte, error) {
	for at, b := range data {
		if b >= utf8.RuneSelf {
			return nil, invalid("us-ascii", at)
		}
	}
	return data, nil
}

func fromOneByte(cm *charmap.Charmap, name string, data []byte) ([]byte, error) {
	out := make([]byte, 0, len(data)+len(data)/8)
	for at, b := range data {
		r := cm.DecodeByte(b)
		if r == utf8.RuneError {
			return nil, invalid(name, at)
		}
		out = utf8.AppendRune(out, r)
	}
	return out, nil
}

// fromMany reads a set whose characters have several bytes.
func fromMany(enc encoding.Encoding, name string, data []byte) ([]byte, error) {
	out, _, err := transform.Bytes(enc.NewDecoder(), data)
	if err != nil {
		return nil, invalid(name, len(data))
	}
	if at := bytes.IndexRune(out, utf8.RuneError); at >= 0 {
		before, _, _ := transform.Bytes(enc.NewEncoder(), out[:at])
		return nil, invalid(name, min(len(before), len(data)-1))
	}
	return out, nil
}

func fromUTF16(data []byte, order binary.ByteOrder) ([]byte, error) {
	if len(data)%2 != 0 {
		return nil, invalid("utf-16", len(data)-1)
	}
	out := make([]byte, 0, len(data))
	for at := 0; at < len(data); at += 2 {
		r := rune(order.Uint16(data[at:]))
		if utf16.IsSurrogate(r) {
			if at+4 > len(data) {
				return nil, invalid("utf-16", at)
			}
			pair := utf16.DecodeRune(r, rune(order.Uint16(data[at+2:])))
			if pair == utf8.RuneError {
				return nil, invalid("utf-16", at)
			}
			r, at = pair, at+2
		}
		out = utf8.AppendRune(out, r)
	}
	return out, nil
}
