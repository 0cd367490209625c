// Package charset turns bytes of a named character set into UTF-8 and back.
//
// It knows the sets of the IANA registry and of the web that have one meaning: all of
// ISO 8859, windows-125x, KOI8, DOS and Macintosh code pages, UTF-16, and those of
// East Asia. It does not guess: a set is named by the caller, by a byte order mark or
// by an XML declaration. What a set does not define is an error in both directions,
// never a replacement character.
// It imports only library/fault and odb/textfile, which does the decoding.
package charset

import (
	"cmp"
	"errors"
	"regexp"
	"strings"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
	"golang.org/x/text/encoding/unicode"

	"signalbox.internal/node/library/fault"
	"signalbox.internal/odb/textfile"
)

// UTF8 gives data as UTF-8 without a byte order mark. A mark in data wins over the
// label; an empty label means UTF-8. An unknown label has code "charset.unknown",
// bytes that do not belong to the set have "charset.invalid". The result may share
// memory with data.
func UTF8(label string, data []byte) ([]byte, error) {
	set, err := choose(label, data)
	if err != nil {
		return nil, err
	}
	text, err := textfile.ToUTF8(data, set.Encoding)
	return text, set.explain(err, 0)
}

// characterSet is the encoding of one text.
type characterSet struct {
	encoding.Encoding
	name string
	mark int // the size of the text's byte order mark
}

// choose returns the character set of a text that starts with head.
func choose(label string, head []byte) (set characterSet, err error) {
	set.name = normal(label)
	set.Encoding, set.mark = textfile.Marked(head, nil)
	if set.Encoding == nil {
		set.Encoding, err = find(set.name, label)
	}
	switch set.Encoding {
	case textfile.UTF8:
		set.name = "utf-8"
	case markedUTF16:
		set.Encoding, set.name = textfile.UTF16BE, "utf-16"
	case textfile.UTF16BE, textfile.UTF16LE:
		set.name = "utf-16"
	}
	return set, err
}

// markedUTF16 is what the label utf-16 names: big endian, unless a byte order mark says otherwise.
var markedUTF16 = unicode.UTF16(unicode.BigEndian, unicode.UseBOM)

// explain adds the code and the remedy to an error of decoding the bytes from an offset on.
func (s characterSet) explain(err error, from int) error {
	if at, ok := errors.AsType[*textfile.Fault](err); ok {
		return s.invalid(from + at.Offset)
	}
	return err
}

func (s characterSet) invalid(at int) error {
	remedy := "set the charset in which the text was saved"
	if s.mark > 0 {
		remedy = "the byte order mark overrides the charset, so save the text again as UTF-8"
	} else if s.Encoding == textfile.UTF8 {
		remedy = "set the charset, for example to windows-1252"
	}
	cause := fault.New("charset.invalid", "byte %d is not valid in %s", at, s.name)
	return fault.New(cause.Code, "%s; %s", cause.Message, remedy).
		With(map[string]any{"charset": s.name, "offset": at}).Because(cause)
}

// WithoutRemedy shortens an error of [UTF8] for a caller that names its own setting.
func WithoutRemedy(err error) error { return cmp.Or(errors.Unwrap(err), err) }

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
	if name == "utf-8" { // most calls need no lookup
		return textfile.UTF8, nil
	}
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
