package mail

import (
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/target/output"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// Table has the settings of a table in a mail.
type Table struct {
	Columns []string `json:"columns,omitzero"` // with nil, the fields of the rows
}

const (
	maxRows       = 1000
	maxCharacters = 1_000_000
	// maxWidth limits a column in plain text. A longer value shifts the rest of its line.
	maxWidth = 40
)

var tableTooLarge = reject.Reason{
	Code: "mail_table_too_large",
	Text: "the table in a mail can have at most 1,000 rows and 1,000,000 characters; attach the records as a file instead",
}

var (
	numberText = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^-?\d[\d.,]{0,40}$`) })
	markup     = strings.NewReplacer("&", "&#38;", "<", "&#60;", ">", "&#62;", `"`, "&#34;", "'", "&#39;", "\r\n", "<br>", "\r", "<br>", "\n", "<br>")
)

// tableRows collects the rows of one mail.
type tableRows struct {
	table      *Table
	rows       []any
	characters int
}

// add rejects rows that exceed the limits of a mail.
func (t *tableRows) add(rows []any) error {
	if t.table.Columns == nil {
		if err := pipeline.CheckNoBlob(rows); err != nil {
			return err
		}
	}
	values := make([]any, len(rows))
	for i, row := range rows {
		values[i] = value.AsObject(row).Values()
	}
	t.characters += value.Length(value.JSON(values))
	if len(t.rows)+len(rows) > maxRows || t.characters > maxCharacters {
		return tableTooLarge.New()
	}
	t.rows = append(t.rows, rows...)
	return nil
}

// grid has the texts of a table.
type grid struct {
	Columns []string   `json:"columns"`
	Rows    [][]string `json:"rows"`
}

func (t *tableRows) grid() grid {
	g := grid{Columns: t.table.Columns}
	if g.Columns == nil {
		g.Columns = output.FieldsOf(t.rows)
	}
	for _, row := range t.rows {
		cells := make([]string, len(g.Columns))
		for i, name := range g.Columns {
			cells[i] = cellText(value.Get(row, name))
		}
		g.Rows = append(g.Rows, cells)
	}
	return g
}

func cellText(v any) string {
	switch v.(type) {
	case *value.Object, []any, value.Date:
		return value.JSON(v)
	}
	return value.String(value.Or(v, ""))
}

// in returns a mail that has the table in both bodies. No text of the user or of a record becomes markup.
func (g grid) in(envelope *value.Object) *value.Object {
	above, below := trimEnd(value.AsString(envelope.Get("text"))), trimEnd(value.AsString(envelope.Get("footer")))
	numeric := g.numericColumns()
	return envelope.With("text", g.asText(numeric, above, below)).With("html", g.asHTML(numeric, above, below))
}

func trimEnd(text string) string { return strings.TrimRightFunc(text, value.IsSpace) }

// numericColumns reports for each column whether it has only numbers, which are aligned on the right.
func (g grid) numericColumns() []bool {
	numeric := make([]bool, len(g.Columns))
	for i := range numeric {
		numeric[i] = !slices.ContainsFunc(g.Rows, func(row []string) bool { return row[i] != "" && !numberText().MatchString(row[i]) })
	}
	return numeric
}

// asHTML has its styles in attributes, because mail programs drop style sheets.
func (g grid) asHTML(numeric []bool, above, below string) string {
	var html strings.Builder
	line := func(tag string, cells []string) {
		html.WriteString("<tr>")
		for i, text := range cells {
			align := "left"
			if numeric[i] {
				align = "right"
			}
			html.WriteString("<" + tag + ` align="` + align + `">` + markup.Replace(text) + "</" + tag + ">")
		}
		html.WriteString("</tr>\n")
	}
	paragraph := func(text string) {
		if text != "" {
			html.WriteString("<p>" + markup.Replace(text) + "</p>\n")
		}
	}
	html.WriteString(`<!DOCTYPE html><html><body style="font-family:sans-serif">` + "\n")
	paragraph(above)
	html.WriteString(`<table border="1" cellpadding="4" cellspacing="0" style="border-collapse:collapse;border-color:#ccc">` + "\n")
	line("th", g.Columns)
	for _, row := range g.Rows {
		line("td", row)
	}
	html.WriteString("</table>\n")
	paragraph(below)
	html.WriteString("</body></html>")
	return html.String()
}

// oneLine replaces the line breaks in a value, which would look like another row.
func oneLine(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || r == '\u2028' || r == '\u2029' {
			return ' '
		}
		return r
	}, strings.ReplaceAll(text, "\r\n", " "))
}

func (g grid) asText(numeric []bool, above, below string) string {
	widths := make([]int, len(g.Columns))
	var rows [][]string
	for _, row := range append([][]string{g.Columns}, g.Rows...) {
		cells := make([]string, len(row))
		for i, text := range row {
			cells[i] = oneLine(text)
			widths[i] = min(maxWidth, max(widths[i], value.Length(cells[i])))
		}
		rows = append(rows, cells)
	}
	rule := make([]string, len(widths))
	for i, width := range widths {
		rule[i] = strings.Repeat("-", width)
	}
	var lines []string
	for _, cells := range slices.Insert(rows, 1, rule) {
		for i, text := range cells {
			padding := strings.Repeat(" ", max(0, widths[i]-value.Length(text)))
			if numeric[i] {
				cells[i] = padding + text
			} else {
				cells[i] = text + padding
			}
		}
		lines = append(lines, trimEnd(strings.Join(cells, "  ")))
	}
	parts := slices.DeleteFunc([]string{above, strings.Join(lines, "\n"), below}, func(text string) bool { return text == "" })
	return strings.Join(parts, "\n\n") + "\n"
}
