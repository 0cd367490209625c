package records_test

import (
	"encoding/json"
	"errors"
	"io"
	"math/rand/v2"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/library"
)

func randomTable(random *rand.Rand, size int) string {
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	end := pick("\n", "\r\n", "\r")
	var b strings.Builder
	b.WriteString("a;b;c" + end)
	for b.Len() < size {
		for _, after := range []string{";", ";", pick(end, end, end+end, end+";;"+end)} {
			b.WriteString(pick("", "Köln", "12,50", `24"`, `"a;""b"""`, `"x`+end+end+`😀"`, `"`+strings.Repeat("y"+end, random.IntN(99))+`"`) + after)
		}
	}
	return b.String()
}

// Window boundaries must not show: a stream has the rows and lines of the whole table.
func TestStreamEqualsWholeTable(t *testing.T) {
	random := testkit.Rand(t)
	for range 6 {
		label := []string{"utf-8", "utf-16le", "gb18030"}[random.IntN(3)]
		text := encoded(label, randomTable(random, 600_000))
		whole, err := library.ReadCSV([]byte(text), library.CSVOptions{Charset: label})
		if err != nil {
			t.Fatal(err)
		}
		n := 0
		err = each(t, sourceOf("a.csv", text), records.Options{Charset: label, MaxRecord: 4096}, func(_ string, r records.Record) {
			if n >= len(whole.Rows) || r.Line != whole.Lines[n] || !reflect.DeepEqual(r.Value, whole.Rows[n]) {
				t.Fatalf("%s: record %d differs: %+v", label, n, r)
			}
			n++
		})
		if err != nil || n != len(whole.Rows) {
			t.Fatalf("%s: got %d of %d rows: %v", label, n, len(whole.Rows), err)
		}
	}
}

func TestLinesOfLongDocuments(t *testing.T) {
	const count = 20_000
	for name, content := range map[string]string{
		"a.json": "[\r\n" + strings.Repeat("\"ö\",\r\n", count-1) + `"ö"]`, "a.xml": "<l>\r\n" + strings.Repeat("<i>ö</i>\r\n", count) + "</l>",
		"a.jsonl": "\r\n" + strings.Repeat("\"ö\"\r\n", count),
	} {
		n := 0
		err := each(t, sourceOf(name, content), records.Options{MaxRecord: 100}, func(_ string, r records.Record) {
			if text, _ := json.Marshal(r.Value); r.Line != n+2 || string(text) != `"ö"` {
				t.Fatalf("%s: record %d is %+v", name, n, r)
			}
			n++
		})
		if err != nil || n != count {
			t.Errorf("%s: got %d records: %v", name, n, err)
		}
	}
}

// endless is a prefix followed by a repeated text.
type endless struct {
	prefix, repeated string
	furthest         int64
}

func (e *endless) ReadAt(p []byte, offset int64) (int, error) {
	for i := range p {
		if at := offset + int64(i) - int64(len(e.prefix)); at < 0 {
			p[i] = e.prefix[offset+int64(i)]
		} else {
			p[i] = e.repeated[at%int64(len(e.repeated))]
		}
	}
	e.furthest = max(e.furthest, offset)
	return len(p), nil
}

// A 10 GB file that exceeds a limit is rejected within its first megabytes, in bounded memory.
func TestLimits(t *testing.T) {
	for name, c := range map[string]endless{
		"line.csv": {prefix: "a,b\n1,", repeated: "x"}, "header.csv": {repeated: ","}, "quotes.csv": {prefix: "a,b\n\"", repeated: "a\",\"b\n"},
		"line.jsonl": {repeated: "1"}, "string.json": {prefix: `["`, repeated: "x"}, "deep.json": {prefix: `{"a":`, repeated: "["},
		"text.xml": {prefix: "<l><i>", repeated: "x"}, "children.xml": {prefix: "<l><i>", repeated: "<a>"}, "deep.xml": {repeated: "<a>"},
		"comment.xml": {prefix: "<!--", repeated: "x"},
	} {
		o := records.Options{MaxRecord: 100 << 10}
		if strings.HasPrefix(name, "deep") {
			o.Path = "i"
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		err := each(t, records.Source{Name: name, Content: io.NewSectionReader(&c, 0, 10<<30)}, o, func(string, records.Record) {})
		runtime.ReadMemStats(&after)
		if allocated := after.TotalAlloc - before.TotalAlloc; !errors.Is(err, records.ErrTooLarge) || c.furthest > 2<<20 || allocated > 128<<20 {
			t.Errorf("%s: got %v after reading %d bytes and allocating %d", name, err, c.furthest, allocated)
		}
	}
	text := strings.Repeat("1\n", 1<<20)
	for name, content := range map[string]string{"a.jsonl.gz": gzipped(text), "a.zip": zipped("a.jsonl", text)} {
		s := sourceOf(name, content)
		s.MaxSize = 100_000
		if err := each(t, s, records.Options{}, func(string, records.Record) {}); !errors.Is(err, records.ErrTooLarge) {
			t.Errorf("%s: got %v, want the limit on expansion", name, err)
		}
	}
}
