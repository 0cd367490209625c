package textfile_test

import (
	"encoding/binary"
	"errors"
	"strings"
	"testing"
	"unicode/utf16"
	"unicode/utf8"

	"signalbox.internal/odb/textfile"
)

// inUTF16 writes a text as Windows does.
func inUTF16(order binary.AppendByteOrder, text string) string {
	var out []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		out = order.AppendUint16(out, unit)
	}
	return string(out)
}

func TestDecode(t *testing.T) {
	const text = "Zażółć\r\ngęślą 😀\n"
	for name, raw := range map[string]string{
		"UTF-8":                 text,
		"UTF-8 with a mark":     "\ufeff" + text,
		"UTF-16 LE with a mark": inUTF16(binary.LittleEndian, "\ufeff"+text),
		"UTF-16 BE with a mark": inUTF16(binary.BigEndian, "\ufeff"+text),
	} {
		if got, err := textfile.Decode([]byte(raw)); err != nil || got != text {
			t.Errorf("%s: Decode() = %q, %v; want %q", name, got, err, text)
		}
	}
	for _, short := range []string{"", "a", "\ufffd", "ä"} { // U+FFFD that is really there stays
		if got, err := textfile.Decode([]byte(short)); err != nil || got != short {
			t.Errorf("Decode(%q) = %q, %v", short, got, err)
		}
	}
}

func TestDecodeRefuses(t *testing.T) {
	for name, tc := range map[string]struct {
		raw          string
		line, column int
		reason       string
	}{
		"windows-1252":          {"a: b\r\nname: Caf\xe9\r\n", 2, 10, "not valid UTF-8"},
		"lines of old Macs":     {"a\rb\rm\xfcller", 3, 2, "not valid UTF-8"},
		"after a mark":          {"\ufeff\xfc", 1, 1, "not valid UTF-8"},
		"behind a real U+FFFD":  {"\ufffd\xfc", 1, 2, "not valid UTF-8"},
		"half a letter":         {"abc\xc3", 1, 4, "not valid UTF-8"},
		"UTF-16 added by >>":    {"a: b\n" + inUTF16(binary.LittleEndian, "c: d\r\n"), 2, 2, "UTF-16 without a byte order mark"},
		"UTF-8 added to UTF-16": {inUTF16(binary.LittleEndian, "\ufeffa\r\nb") + "c", 2, 2, "continues in another encoding"},
		"half a pair":           {inUTF16(binary.LittleEndian, "\ufeffab") + "\x3d\xd8", 1, 3, "the text is damaged"},
		"UTF-16 without a mark": {inUTF16(binary.LittleEndian, "ab"), 1, 2, "UTF-16 without a byte order mark"},
		"UTF-32":                {"\xff\xfe\x00\x00a\x00\x00\x00", 1, 1, "starts as UTF-16"},
	} {
		got, err := textfile.Decode([]byte(tc.raw))
		fault, ok := errors.AsType[*textfile.Fault](err)
		if !ok || fault.Line != tc.line || fault.Column != tc.column || !strings.Contains(err.Error(), tc.reason) || !strings.Contains(err.Error(), "save the file as UTF-8") {
			t.Errorf("%s: Decode() = %q, %v; want line %d, column %d and %q", name, got, err, tc.line, tc.column, tc.reason)
		}
	}
}

func TestLines(t *testing.T) {
	for text, want := range map[string]string{"a\nb": "a\nb", "a\r\nb\r\n": "a\nb\n", "a\rb\r": "a\nb\n", "a\r\r\nb": "a\n\nb"} {
		if got := textfile.Lines(text); got != want {
			t.Errorf("Lines(%q) = %q, want %q", text, got, want)
		}
	}
	for text, want := range map[string]string{"a": "a", "a\n": "a", "a\r\n": "a", "a\r": "a", "a\n\n": "a\n", " a ": " a ", "": ""} {
		if got := textfile.TrimEnd(text); got != want {
			t.Errorf("TrimEnd(%q) = %q, want %q", text, got, want)
		}
	}
}

// Whatever comes: what is taken is UTF-8 and is taken again as it is.
func FuzzDecode(f *testing.F) {
	f.Add([]byte("a\r\nb"))
	f.Add([]byte("\xff\xfea\x00"))
	f.Add([]byte("\xfe\xff\x00a\xd8"))
	f.Fuzz(func(t *testing.T, raw []byte) {
		text, err := textfile.Decode(raw)
		if err != nil {
			if fault, ok := errors.AsType[*textfile.Fault](err); !ok || fault.Line < 1 || fault.Column < 1 {
				t.Fatalf("Decode(%q): %v", raw, err)
			}
			return
		}
		if !utf8.ValidString(text) || strings.ContainsRune(text, 0) {
			t.Fatalf("Decode(%q) = %q", raw, text)
		}
		if utf8.Valid(raw) && !strings.HasPrefix(text, "\ufeff") {
			if again, err := textfile.Decode([]byte(text)); err != nil || again != text {
				t.Fatalf("Decode(%q) = %q, %v", text, again, err)
			}
		}
	})
}
