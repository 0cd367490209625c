package textfile_test

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/simplifiedchinese"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb/textfile"
)

const anyLetters = "a\nż日😀\ufffd\ufeff"

// savedForms are ways to save a text, each with the letters that it has and bytes that it does not define.
var savedForms = []struct {
	name                     string
	actual, declared         encoding.Encoding
	mark, letters, undefined string
}{
	{"UTF-8", textfile.UTF8, textfile.UTF8, "", anyLetters, "\xfc"},
	{"UTF-8 with a mark", textfile.UTF8, charmap.Windows1252, "\ufeff", anyLetters, "\xfc"},
	{"UTF-16 LE with a mark", textfile.UTF16LE, textfile.UTF8, "\xff\xfe", anyLetters, "\x3d\xd8"},
	{"UTF-16 BE with a mark", textfile.UTF16BE, textfile.UTF16LE, "\xfe\xff", anyLetters, "\xde\x00"},
	{"declared UTF-16", textfile.UTF16BE, textfile.UTF16BE, "", anyLetters, "\xd8\x3d"},
	{"windows-1252", charmap.Windows1252, charmap.Windows1252, "", "a\nü€", "\x81"},
	{"Shift JIS", japanese.ShiftJIS, japanese.ShiftJIS, "", "a\n日ｱ", "\xa0"},
	{"ISO-2022-JP", japanese.ISO2022JP, japanese.ISO2022JP, "", "a\n日", "\xa0"},
	{"GB18030", simplifiedchinese.GB18030, simplifiedchinese.GB18030, "", anyLetters, "\xff"},
}

func stream(t *testing.T, r io.Reader, declared encoding.Encoding) []byte {
	t.Helper()
	decoded, err := textfile.NewReader(r, declared)
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(decoded)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// A saved text reads as it was written. With undefined bytes in it, the error has their position.
func TestRandomTexts(t *testing.T) {
	rnd := testkit.Rand(t)
	for _, form := range savedForms {
		letters := []rune(form.letters)
		random := func() (text string, saved []byte) {
			runes := []rune{'x'}
			for range rnd.IntN(1 << rnd.IntN(13)) {
				runes = append(runes, letters[rnd.IntN(len(letters))])
			}
			saved, err := form.actual.NewEncoder().Bytes([]byte(string(runes)))
			if err != nil {
				t.Fatal(err)
			}
			return string(runes), saved
		}
		for range 100 {
			before, start := random()
			after, end := random()
			start = slices.Concat([]byte(form.mark), start)

			valid := slices.Concat(start, end)
			if got, err := textfile.ToUTF8(valid, form.declared); err != nil || string(got) != before+after {
				t.Fatalf("%s: ToUTF8(%q) = %q, %v; want %q", form.name, valid, got, err, before+after)
			}
			if got := stream(t, bytes.NewReader(valid), form.declared); string(got) != before+after {
				t.Fatalf("%s: the stream of %q is %q, want %q", form.name, valid, got, before+after)
			}

			damaged := slices.Concat(start, []byte(form.undefined), end)
			line := 1 + strings.Count(before, "\n")
			_, err := textfile.ToUTF8(damaged, form.declared)
			if fault, ok := errors.AsType[*textfile.Fault](err); !ok || fault.Offset != len(start) || fault.Line != line {
				t.Fatalf("%s: ToUTF8(%q) gave %#v, want offset %d and line %d", form.name, damaged, err, len(start), line)
			}
			got := stream(t, bytes.NewReader(damaged), form.declared)
			if want := before + "?" + after; strings.ToValidUTF8(string(got), "?") != want {
				t.Fatalf("%s: the stream of %q is %q, want invalid UTF-8 at the ? of %q", form.name, damaged, got, want)
			}
		}
	}
}

// FuzzToUTF8 checks that a stream and the whole agree on what is valid, and on its text.
func FuzzToUTF8(f *testing.F) {
	for i, form := range savedForms {
		f.Add(uint8(i), []byte(form.mark+"\xff\xfd\x84\x31\xa4\x37"+form.undefined))
		f.Add(uint8(i), []byte(form.mark+"ab"))
	}
	f.Fuzz(func(t *testing.T, which uint8, data []byte) {
		declared := savedForms[int(which)%len(savedForms)].declared
		whole, err := textfile.ToUTF8(data, declared)
		parts := stream(t, iotest.OneByteReader(bytes.NewReader(data)), declared)
		if (err == nil) != utf8.Valid(parts) || err == nil && !bytes.Equal(whole, parts) {
			t.Fatalf("%q: the whole gives %q, %v; the stream gives %q", data, whole, err, parts)
		}
	})
}
