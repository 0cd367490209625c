package library

import (
	"slices"
	"testing"
)

func FuzzPlainRecord(f *testing.F) {
	for _, seed := range []string{
		"a,b\nc", "a,\r\n", "\"a,b\",\"\"\n", "\"a\",\n", "a,\"b\"c\n", "a\"b,c\n", "\"a\"\"b\"\n", "\"a\nb\"\n", "a\rb\n", " ,\n", "\n", "a,\"\n", "a\r\r\n",
	} {
		f.Add(seed, false)
	}
	f.Fuzz(func(t *testing.T, text string, lazy bool) {
		options := CSVOptions{Delimiter: ',', Quote: '"', LazyQuotes: lazy}
		got, want := newCSVReader(text, options), newCSVReader(text, options)
		if _, ok := got.plainRecord(); !ok {
			if got.at != 0 || text == "a,b\nc" {
				t.Errorf("%q: not read, at byte %d", text, got.at)
			}
			return
		}
		found, err := want.next()
		if !found || err != nil || !slices.Equal(got.fields, want.fields) || got.at != want.at || got.line != want.line || got.first != want.first {
			t.Errorf("%q: got %+v; want %+v, %v", text, got, want, err)
		}
	})
}
