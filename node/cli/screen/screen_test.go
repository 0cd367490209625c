package screen

import (
	"bytes"
	"strings"
	"testing"
	"time"
)

func TestTableIsAligned(t *testing.T) {
	var b bytes.Buffer
	o := &Screen{w: &b}
	o.Table([]string{"NAME", "N", "LAST"}, [][]Cell{
		Row("zażółć", 7, "x"),
		Row("a", 1234, ""),
	})
	want := "NAME    N     LAST\nzażółć  7     x\na       1234  \n"
	if b.String() != want {
		t.Errorf("got\n%q, want\n%q", b.String(), want)
	}
}

func TestColourDoesNotMoveColumns(t *testing.T) {
	var colored, bare bytes.Buffer
	rows := [][]Cell{{Styled(Red, "down"), Text("x")}, {Styled(Green, "up"), Text("y")}}
	(&Screen{w: &colored, color: true}).Table([]string{"STATE", "Z"}, rows)
	(&Screen{w: &bare}).Table([]string{"STATE", "Z"}, rows)
	if !strings.Contains(colored.String(), "\x1b[31mdown\x1b[0m") {
		t.Errorf("there is no colour in %q", colored.String())
	}
	stripped := colored.String()
	for _, st := range []Style{Bold, Red, Green} {
		stripped = strings.ReplaceAll(stripped, "\x1b["+string(st)+"m", "")
	}
	if got := strings.ReplaceAll(stripped, "\x1b[0m", ""); got != bare.String() {
		t.Errorf("without colour codes %q, want %q", got, bare.String())
	}
}

// Text from elsewhere must not move the cursor, hide what was written before or
// turn the writing direction round.
func TestForeignTextIsHarmless(t *testing.T) {
	var b bytes.Buffer
	o := &Screen{w: &b}
	o.Table([]string{"A"}, [][]Cell{{Text("x\x1b[2Jy\rz\u202ew\nv")}})
	if got, want := b.String(), "A\nx·[2Jy·z·w v\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWords(t *testing.T) {
	for got, want := range map[string]string{
		Plural(1, "node"):                  "1 node",
		Plural(0, "node"):                  "0 nodes",
		Plural(2, "entry"):                 "2 entries",
		FormatMillis(0):                    "0",
		FormatMillis(0.5):                  "0.50 ms",
		FormatMillis(12.3):                 "12 ms",
		FormatMillis(1234):                 "1.23 s",
		FormatBytes(12):                    "12 B",
		FormatBytes(1 << 11):               "2.0 KiB",
		FormatBytes(3 << 20):               "3.0 MiB",
		LocalTime(time.Time{}):             "-",
		ShortHash(strings.Repeat("a", 64)): "aaaaaaaaaaaa",
		ShortHash("short"):                 "short",
		Plural(2, "old key"):               "2 old keys",
		Quote("plain"):                     "plain",
		Quote("it's two"):                  `'it'\''s two'`,
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
