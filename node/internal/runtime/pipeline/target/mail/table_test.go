package mail

import (
	"strings"
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline/value"
)

func TestTableInBothBodies(t *testing.T) {
	rows := &tableRows{table: &Table{}}
	if err := rows.add([]any{value.Of("name", "<a>\r\nb", "n", 5), value.Of("n", "-1,50", "tags", []any{"x"})}); err != nil {
		t.Fatal(err)
	}
	mail := rows.grid().in(value.Of("text", "Above \n", "footer", "A & B"))
	const text = "Above\n\nname       n  tags\n-----  -----  -----\n<a> b      5\n       -1,50  [\"x\"]\n\nA & B\n"
	if got := mail.Get("text"); got != text {
		t.Errorf("got %q, want %q", got, text)
	}
	for _, want := range []string{`<td align="left">&#60;a&#62;<br>b</td><td align="right">5</td>`, "</table>\n<p>A &#38; B</p>\n</body>"} {
		if got := value.AsString(mail.Get("html")); !strings.Contains(got, want) {
			t.Errorf("%s lacks %s", got, want)
		}
	}
}
