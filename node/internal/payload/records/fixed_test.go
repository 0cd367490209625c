package records_test

import (
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/library"
	"signalbox.internal/odb"
)

// Fields survive every combination of character set, unit and line end, across buffer boundaries.
func TestFixedWidthRoundTrip(t *testing.T) {
	random := testkit.Rand(t)
	for label, letters := range map[string][]rune{"utf-8": []rune("aö€😀"), "ibm037": []rune("aöß"), "shift_jis": []rune("a日ｱ")} {
		for _, inBytes := range []bool{false, true} {
			for _, end := range []string{"", "\n", "\r\n", "\u0085"} {
				if end == "\u0085" && label == "shift_jis" {
					continue
				}
				var text strings.Builder
				var want []string
				for n := range 400 {
					name := ""
					for range random.IntN(4) {
						name += string(letters[random.IntN(len(letters))])
					}
					width := utf8.RuneCountInString(name)
					if inBytes {
						width = len(encoded(label, name))
					}
					fmt.Fprintf(&text, "%s%s%5d%s", name, strings.Repeat(" ", 12-width), n, end)
					want = append(want, fmt.Sprint(name, "|", n))
				}
				o := records.Options{Format: payload.Fixed, Charset: label, BytePositions: inBytes, Columns: []odb.Column{{Name: "name", From: 1, To: 12}, {Name: "n", From: 13, To: 17}}}
				if end == "" || random.IntN(2) == 0 {
					o.RecordLength = 17
				}
				n := 0
				err := each(t, sourceOf("a", encoded(label, text.String())), o, func(_ string, r records.Record) {
					if r.Err != nil {
						t.Fatalf("%+v, line end %q: %v", o, end, r.Err)
					}
					_, name := r.Value.(*library.Object).At(0)
					_, number := r.Value.(*library.Object).At(1)
					if got := fmt.Sprint(name, "|", number); got != want[n] {
						t.Fatalf("%+v, line end %q: got %s, want %s", o, end, got, want[n])
					}
					n++
				})
				if err != nil || n != len(want) {
					t.Errorf("%+v, line end %q: got %d records: %v", o, end, n, err)
				}
			}
		}
	}
}

func TestLongFileWithoutLineEnds(t *testing.T) {
	o := fixedWidth(0, false)
	o.MaxRecord = 100
	if got := describe(t, sourceOf("a", strings.Repeat("A1  0012", 100)), o); !strings.Contains(got, "set file.record_length") {
		t.Errorf("got %s, want the advice to set file.record_length", got)
	}
}

func TestFixedShortLastLine(t *testing.T) {
	t.Parallel()
	options := records.Options{Columns: []odb.Column{{Name: "type", From: 1, To: 1}, {Name: "qty", From: 2, To: 6}}}
	for text, wantCut := range map[string]bool{
		"D00012\nD00034\nD000":   true,
		"D00012\nD00034\nT2":     false,
		"D00012\nD00034\nD000\n": false,
		"D00012\nD034\nD0":       false,
	} {
		reader, err := records.ReadFixed(strings.NewReader(text), options)
		var last records.Record
		for i := 0; i < 3 && err == nil; i++ {
			last, err = reader.Next()
		}
		if err != nil || (last.Err != nil) != wantCut {
			t.Errorf("%q: got %v and %v; want a truncation: %t", text, err, last.Err, wantCut)
		}
	}
}
