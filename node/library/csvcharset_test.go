package library

import (
	"io"
	"strings"
	"testing"
)

func TestWesternTableThatIsUTF8(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("a;b\n", charsetWindow)
	for _, tc := range []struct{ name, label, data, want string }{
		{"UTF-8", "windows-1252", "Müsli;5 €", "Müsli;5 €"},
		{"Western", "ANSI", "M\xFCsli;5 \x80", "Müsli;5 €"},
		{"valid UTF-8 by chance", "latin-1", "gro\xDF\xBB", "groß»"},
		{"byte order mark", "windows-1252", "\uFEFFMüsli", "Müsli"},
		{"no mark in the middle", "windows-1252", "abc\xFF\xFEde", "abcÿþde"},
		{"late first letter", "windows-1252", long + "ü", long + "ü"},
		{"late Western letter", "windows-1252", long + "\xFC", long + "ü"},
		{"window ends in a letter", "windows-1252", "a" + strings.Repeat("ü", charsetWindow), "a" + strings.Repeat("ü", charsetWindow)},
		{"another character set", "windows-1251", "\xC3\xBC", "Гј"},
		{"empty", "windows-1252", "", ""},
	} {
		if whole, err := csvText(tc.label, []byte(tc.data)); err != nil || whole != tc.want {
			t.Errorf("%s: the whole text is %.40q, %v", tc.name, whole, err)
		}
		r, err := newTableText(tc.label, strings.NewReader(tc.data))
		if err != nil {
			t.Fatal(err)
		}
		if streamed, err := io.ReadAll(r); err != nil || string(streamed) != tc.want {
			t.Errorf("%s: the streamed text is %.40q, %v", tc.name, streamed, err)
		}
	}
}
