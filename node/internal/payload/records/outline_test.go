package records_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"signalbox.internal/node/internal/payload/records"
)

func TestOutlineHasOnlyTheFirstRecord(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	space := func() string { return []string{"", " ", "\r\n\t"}[random.IntN(3)] }
	for _, c := range []struct{ name, path, start, record, separator, end string }{
		{"a.json", "data/items", `{"page":1,"data":{"items":[`, `{"n":%d,"text":"%s"}`, ",", `],"other":[1, 2]},"more":true}`},
		{"a.xml", "items/item", `<?xml version="1.0"?><r><page>1</page><items>`, `<item n="%d">%s</item>`, "", `</items><more>ü</more></r>`},
	} {
		for range 100 {
			count := 1 + random.IntN(200)
			first := fmt.Sprintf(c.record, 0, "first")
			var document strings.Builder
			document.WriteString(c.start + first)
			for n := 1; n < count; n++ {
				document.WriteString(space() + c.separator + space() + fmt.Sprintf(c.record, n, strings.Repeat("x", random.IntN(1000))))
			}
			document.WriteString(c.end)

			outline := &records.Outline{Limit: 1000}
			err := each(t, sourceOf(c.name, document.String()), records.Options{Path: c.path, Outline: outline}, func(string, records.Record) {})
			if want := c.start + first + c.end; err != nil || string(outline.Text) != want || outline.Omitted != count-1 {
				t.Fatalf("%d records: got %.300q without %d records, %v; want %q", count, outline.Text, outline.Omitted, err, want)
			}
		}
	}
}

func TestOutlineIsLimited(t *testing.T) {
	outline := &records.Outline{Limit: 1000}
	document := `{"items":[1],"other":[` + strings.Repeat("1,", 100_000) + `1]}`
	err := each(t, sourceOf("a.json", document), records.Options{Path: "items", Outline: outline}, func(string, records.Record) {})
	if err != nil || !outline.IsFull() || len(outline.Text) > 1010 {
		t.Errorf("got %d bytes, %v; want a full outline of about 1,000", len(outline.Text), err)
	}
}
