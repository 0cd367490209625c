package archive

import (
	"archive/zip"
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/library/fault"
)

// unicodeField returns the Unicode path field that a tool writes for a stored name.
func unicodeField(version byte, stored, name string) []byte {
	field := binary.LittleEndian.AppendUint16([]byte("up"), uint16(5+len(name)))
	return append(binary.LittleEndian.AppendUint32(append(field, version), crc32.ChecksumIEEE([]byte(stored))), name...)
}

func TestNameEncodings(t *testing.T) {
	const danish, japanese, unix = "S\x9bren.pdf", "\x89\xbf\x8a\x69\x95\x5c.pdf", 3 << 8
	current, otherField := unicodeField(1, danish, "Søren.pdf"), []byte{0xfe, 0xca, 1, 0, 0}
	for name, c := range map[string]struct {
		header        zip.FileHeader
		charset, want string
		unknown       bool
	}{
		"Unicode path":               {header: zip.FileHeader{Name: danish, Extra: current}, charset: "cp866", want: "Søren.pdf"},
		"after another field":        {header: zip.FileHeader{Name: danish, Extra: slices.Concat(otherField, current)}, want: "Søren.pdf"},
		"replaced characters":        {header: zip.FileHeader{Name: "_.pdf", Extra: unicodeField(1, "_.pdf", "表.pdf")}, want: "表.pdf"},
		"renamed later":              {header: zip.FileHeader{Name: "new.pdf", Extra: current}, want: "new.pdf"},
		"unknown version":            {header: zip.FileHeader{Name: "a", Extra: unicodeField(2, "a", "b")}, want: "a"},
		"empty field":                {header: zip.FileHeader{Name: "a", Extra: unicodeField(1, "a", "")}, want: "a"},
		"invalid UTF-8 in the field": {header: zip.FileHeader{Name: "a", Extra: unicodeField(1, "a", "\xff")}, want: "a"},
		"truncated field":            {header: zip.FileHeader{Name: danish, Extra: current[:12]}, want: "S¢ren.pdf", unknown: true},
		"parent in the field":        {header: zip.FileHeader{Name: "a", Extra: unicodeField(1, "a", "../b")}, want: "b"},
		"no character set":           {header: zip.FileHeader{Name: danish}, want: "S¢ren.pdf", unknown: true},
		"code page":                  {header: zip.FileHeader{Name: danish}, charset: "cp850", want: "Søren.pdf"},
		"backslash in a character":   {header: zip.FileHeader{Name: japanese}, charset: "shift_jis", want: "価格表.pdf"},
		"resembles UTF-8":            {header: zip.FileHeader{Name: "\xc4\xbf\xc2\xbc"}, charset: "gbk", want: "目录"},
		"wrong code page":            {header: zip.FileHeader{Name: "a\x81"}, charset: "shift_jis", want: "aü", unknown: true},
		"UTF-8 flag":                 {header: zip.FileHeader{Name: "Søren", Flags: 1 << 11}, charset: "cp850", want: "Søren"},
		"UTF-8 from Unix":            {header: zip.FileHeader{Name: "Søren", CreatorVersion: unix}, charset: "cp850", want: "Søren"},
	} {
		file := rawZip(t, nil, c.header)
		entries, err := OpenZipWithCharset(bytes.NewReader(file), int64(len(file)), Limits{}, c.charset)
		if err != nil || len(entries) != 1 || entries[0].Name != c.want || (entries[0].NameErr != nil) != c.unknown {
			t.Errorf("%s: got %+v, %v; want %q, and an unknown character set: %v", name, entries, err, c.want, c.unknown)
		}
	}
}

func TestNameLimits(t *testing.T) {
	deep := strings.Repeat("a/", 20_000) + "x.txt"
	for name, c := range map[string]struct {
		header zip.FileHeader
		code   string
	}{
		"deepest":           {zip.FileHeader{Name: strings.Repeat("a/", maxNameFolders) + "x"}, ""},
		"longest":           {zip.FileHeader{Name: strings.Repeat("a", maxNameBytes)}, ""},
		"too deep":          {zip.FileHeader{Name: strings.Repeat(`a\`, maxNameFolders+1) + "x"}, fault.Limit},
		"too long":          {zip.FileHeader{Name: strings.Repeat("a", maxNameBytes+1)}, fault.Limit},
		"deep Unicode path": {zip.FileHeader{Name: "a", Extra: unicodeField(1, "a", deep)}, fault.Limit},
	} {
		file := rawZip(t, nil, zip.FileHeader{Name: "first"}, c.header)
		if _, err := OpenZip(bytes.NewReader(file), int64(len(file)), Limits{}); fault.Code(err) != c.code || err != nil && len(err.Error()) > 300 {
			t.Errorf("%s: got %.400v; want a short error with the code %q", name, err, c.code)
		}
	}
}

func FuzzUnicodePath(f *testing.F) {
	f.Add("a", unicodeField(1, "a", "b"))
	f.Fuzz(func(t *testing.T, stored string, extra []byte) {
		if name, _ := decodeName(&zip.FileHeader{Name: stored, Extra: extra}, ""); name != strings.ToValidUTF8(name, "") {
			t.Errorf("got %q; want UTF-8", name)
		}
	})
}
