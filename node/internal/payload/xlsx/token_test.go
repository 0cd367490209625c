package xlsx

import (
	"encoding/xml"
	"fmt"
	"strings"
	"testing"
)

func FuzzPlainToken(f *testing.F) {
	const cell = `<x:c r="A1" xml:space="ü'">`
	for _, seed := range []string{
		cell, `<c/>`, `</c>`, `</c/>`, `<c r="a&amp;">`, `<c r='1'>`, `<c r="1"s="2">`, `<c r="1" />`, `<c-d>`, `<a:b:c>`, `<a:>`, `<1>`, "<c r=\"\t\n\">",
		"a \n<", "a\r\n<", "a]]><", "\xff<", "\uffff<", "\x01<", "a", "<!-- a -->", "",
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		got, length := new(plainScanner).scan(text)
		if length == 0 {
			if text == cell {
				t.Error("a cell is not plain")
			}
			return
		}
		decoder := xml.NewDecoder(strings.NewReader(text))
		want, err := decoder.RawToken()
		if err != nil || fmt.Sprint(got) != fmt.Sprint(tokenOf(want)) || decoder.InputOffset() != int64(length) {
			t.Errorf("%q: got %v in %d bytes; want %v in %d, %v", text, got, length, want, decoder.InputOffset(), err)
		}
	})
}
