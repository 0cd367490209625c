package definitions

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/rehearsalapi"
)

// rehearsalText writes the differences, the omissions and the verdict.
func rehearsalText(o *screen.Screen, r *rehearsalOutput) {
	o.Line("")
	for _, d := range r.Differences {
		differenceText(o, d)
	}
	if r.Omitted > 0 {
		o.Line("… and %s", screen.Plural(r.Omitted, "more difference"))
	}
	for _, omission := range r.Omissions {
		head := strings.TrimSpace("? not rehearsed " + screen.Clean(cmp.Or(omission.Source, omission.Detail)))
		if omission.Count > 0 {
			head += "  " + screen.Plural(omission.Count, "sample")
		}
		o.Line("%s", o.Paint(screen.Yellow, head))
		o.Paragraph(screen.Plain, "    ", omission.Text)
	}
	if r.UpToFirstWrite > 0 {
		o.Line("%s compared only up to the first write", screen.Plural(r.UpToFirstWrite, "equal sample"))
	}
	verdict, style := strings.ReplaceAll(screen.Clean(r.Verdict), "_", " "), screen.Yellow
	switch r.Verdict {
	case rehearsalapi.VerdictEqual:
		style = screen.Green
	case rehearsalapi.VerdictDifferent:
		style = screen.Red
	}
	if r.Incomplete {
		verdict += ", cut short"
	}
	o.Line("%s (%s: %d equal, %d different, %d now rejected, %d not rehearsed)",
		o.Paint(style, "rehearsal: "+verdict), screen.Plural(r.Total, "sample"), r.Equal, r.Different, r.Rejected, r.NotRehearsed)
}

func differenceText(o *screen.Screen, d rehearsalapi.Difference) {
	label := map[string]string{
		rehearsalapi.Added:       "+ added",
		rehearsalapi.Removed:     "- removed",
		rehearsalapi.NowRejected: "! now rejected",
		rehearsalapi.NowAccepted: "+ now accepted",
		rehearsalapi.NowSkipped:  "- now skipped",
	}[d.Kind]
	extent := screen.Plural(d.Count, "sample")
	if d.Records > d.Count {
		extent += ", " + screen.Plural(d.Records, "record")
	}
	place := slices.DeleteFunc([]string{d.Source, d.Target, d.Field}, func(name string) bool { return name == "" })
	o.Line("%s  %s", o.Paint(screen.Red, cmp.Or(label, "~ changed")+" "+escapeControls(strings.Join(place, " > "))), extent)
	example := escapeControls(d.Example.Sample)
	if d.Example.Line > 0 {
		example += fmt.Sprintf(", line %d", d.Example.Line)
	}
	o.Line("    example: %s", example)
	o.Line("    before:  %s", exampleText(d.Example.Before))
	o.Line("    after:   %s", exampleText(d.Example.After))
}

// exampleText returns a value as JSON without the escapes that only HTML needs.
func exampleText(value json.RawMessage) string {
	if value == nil {
		return "(none)"
	}
	unescape := strings.NewReplacer(`\\`, `\\`, `\u003c`, "<", `\u003e`, ">", `\u0026`, "&")
	return escapeControls(unescape.Replace(string(value)))
}

// escapeControls escapes invisible characters instead of hiding them, because they can be the difference.
func escapeControls(text string) string {
	var b strings.Builder
	for _, r := range text {
		if unicode.IsPrint(r) {
			b.WriteRune(r)
		} else {
			fmt.Fprintf(&b, `\u%04x`, r)
		}
	}
	return b.String()
}
