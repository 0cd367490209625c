package records_test

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/library"
	"signalbox.internal/node/library/ordered"
)

// Valid records bypass the decoder, which must still know its place afterwards.
func TestXMLRecordsOfAnySizeAndValidity(t *testing.T) {
	long := strings.Repeat("x", 100_000)
	const group = "<g xmlns:p='urn:%s'>\n<o p:a='1'/><o>\n<p:b>&lt;&amp;amp;</p:b>\n</o><o><b></o><o>%s</o>\n</g>"
	content := "<r>" + strings.Repeat(fmt.Sprintf(group, "1", long)+fmt.Sprintf(group, "2", "short"), 3) + "\n<o><</o></r>"
	options := records.Options{Format: "xml", Path: "o", XML: library.XMLOptions{Namespaces: map[string]string{"n1": "urn:1", "n2": "urn:2"}}}
	var got, want []string
	err := each(t, sourceOf("a.xml", content), options, func(_ string, r records.Record) {
		text, err := ordered.Append(nil, r.Value, 0)
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, fmt.Sprintf("%d %s %t", r.Line, text, r.Err != nil))
	})
	for i := range 6 {
		line, prefix, text := 2+4*i, 1+i%2, []string{long, "short"}[i%2]
		want = append(want,
			fmt.Sprintf(`%d {"@n%d:a":"1"} false`, line, prefix), fmt.Sprintf(`%d {"n%d:b":"<&amp;"} false`, line, prefix),
			fmt.Sprintf("%d null true", line+2), fmt.Sprintf("%d %q false", line+2, text))
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("got %.40q; want %.40q", got, want)
	}
	if err == nil || !strings.HasPrefix(err.Error(), "line 26: invalid XML") {
		t.Errorf("got %v; want invalid XML in line 26", err)
	}
}
