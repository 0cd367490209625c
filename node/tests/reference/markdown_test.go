package reference

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

// page is a Markdown document under construction.
type page struct{ strings.Builder }

func (p *page) heading(level int, title string) {
	fmt.Fprintf(p, "\n%s %s\n", strings.Repeat("#", level), title)
}

// paragraph writes Markdown, unless it is empty.
func (p *page) paragraph(markdown string) {
	if markdown = strings.TrimSpace(markdown); markdown != "" {
		fmt.Fprintf(p, "\n%s\n", markdown)
	}
}

// block writes a code block without the indentation of help texts, unless it is empty.
func (p *page) block(text string) {
	if text = strings.TrimRight(text, " \n"); text != "" {
		fmt.Fprintf(p, "\n```text\n%s\n```\n", strings.ReplaceAll("\n"+text, "\n  ", "\n")[1:])
	}
}

// table writes rows of Markdown cells, unless there are none.
func (p *page) table(header []string, rows [][]string) {
	if len(rows) == 0 {
		return
	}
	fmt.Fprintf(p, "\n| %s |\n|%s\n", strings.Join(header, " | "), strings.Repeat("---|", len(header)))
	cell := strings.NewReplacer("|", `\|`, "\n", " ")
	for _, row := range rows {
		for _, c := range row {
			fmt.Fprintf(p, "| %s ", cell.Replace(c))
		}
		p.WriteString("|\n")
	}
}

var (
	// literal matches the parts of a plain text that are formatted as code.
	literal = regexp.MustCompile(strings.Join([]string{
		"`[^`]+`",                           // already formatted
		`"signalbox [^"]+"`,                 // quoted commands
		`\b[a-z]+://(?:[^\s,;]*[^\s,;.)])?`, // URLs
		`\B--[a-z]+(?:-[a-z]+)*`,            // flags
		`\B-o (?:json|yaml)\b`,              // output formats
		`[\w./:]*\w_\w(?:[\w./]*\w)?`,       // identifiers with underscores
	}, "|"))
	special = strings.NewReplacer(`\`, `\\`, "`", "\\`", "*", `\*`, "_", `\_`, "[", `\[`, "]", `\]`, "<", `\<`, "~", `\~`, "$", `\$`)
)

// prose converts plain text to Markdown that renders with the same characters.
func prose(text string) string {
	var b strings.Builder
	from := 0
	for _, m := range literal.FindAllStringIndex(text, -1) {
		b.WriteString(special.Replace(text[from:m[0]]) + code(strings.Trim(text[m[0]:m[1]], "`\"")))
		from = m[1]
	}
	return b.String() + special.Replace(text[from:])
}

// code formats text as inline code. Empty text stays empty.
func code(text string) string {
	switch {
	case text == "":
		return ""
	case strings.Contains(text, "`"):
		return "`` " + text + " ``"
	}
	return "`" + text + "`"
}

// codes formats a comma-separated list of inline code.
func codes(items []string) string {
	out := make([]string, len(items))
	for i, item := range items {
		out[i] = code(item)
	}
	return strings.Join(out, ", ")
}

// link refers to a heading on the same page.
func link(markdown, heading string) string {
	return fmt.Sprintf("[%s](#%s)", markdown, strings.ReplaceAll(strings.ToLower(heading), " ", "-"))
}

func TestProse(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"runs *.test.ts in <dir> [x]":       `runs \*.test.ts in \<dir> \[x\]`,
		"use --dry-run, not a--b":           "use `--dry-run`, not a--b",
		"set max_body or SIGNALBOX_URL.":    "set `max_body` or `SIGNALBOX_URL`.",
		"see https://HOST:8183/a_b. Or . _": "see `https://HOST:8183/a_b`. Or . \\_",
		`run "signalbox a --b" or -o json`:  "run `signalbox a --b` or `-o json`",
		"already `a*b`":                     "already `a*b`",
	} {
		if got := prose(text); got != want {
			t.Errorf("prose(%q) = %q, want %q", text, got, want)
		}
	}
}

func TestTableEscapesCells(t *testing.T) {
	t.Parallel()
	var p page
	p.table([]string{"A", "B"}, [][]string{{"`x|y`", "two\nlines"}})
	if got, want := p.String(), "\n| A | B |\n|---|---|\n| `x\\|y` | two lines |\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
