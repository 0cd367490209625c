package integration_test

import (
	"archive/zip"
	"bytes"
	"encoding/csv"
	"fmt"
	"html"
	"regexp"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/integration/model"
)

// cell is a value in plain notation, with the kind of its column.
type cell struct{ text, kind string }

// sourceFormat writes rows whose fields are named f1, f2 and so on.
type sourceFormat struct {
	source model.Source
	write  func(rows [][]cell) string
}

var sourceFormats = []sourceFormat{
	{model.Source{Format: "csv", Delimiter: ";", Decimal: "comma", DateFormat: "dd.MM.yyyy"}, germanCSV},
	{model.Source{Format: "xlsx"}, workbook},
	{model.Source{Format: "json"}, func(rows [][]cell) string { return "[" + join(rows, ",", jsonObject) + "]" }},
	{model.Source{Format: "jsonl"}, func(rows [][]cell) string { return join(rows, "\n", jsonObject) }},
	{model.Source{Format: "xml", Records: "rows.row[]"}, func(rows [][]cell) string { return "<rows>" + join(rows, "\n", xmlElement) + "</rows>" }},
	{
		model.Source{Format: "fixed", Decimal: "point", Columns: "f1:130,f2:130,f3:130,f4:130,f5:130,f6:130,f7:130"},
		func(rows [][]cell) string { return join(rows, "\n", fixedLine) },
	},
	{model.Source{Format: "hl7"}, func(rows [][]cell) string { return join(rows, "", hl7Message) }},
}

func (f sourceFormat) path(position int) string {
	if f.source.Format == "hl7" {
		return fmt.Sprint("ZVA-", position)
	}
	return fmt.Sprint("f", position)
}

// join formats each value with its position from 1.
func join[T any](values []T, separator string, format func(int, T) string) string {
	parts := make([]string, len(values))
	for i, value := range values {
		parts[i] = format(i+1, value)
	}
	return strings.Join(parts, separator)
}

func withHeader(rows [][]cell) [][]cell {
	var header []cell
	for i := range rows[0] {
		header = append(header, cell{text: fmt.Sprint("f", i+1)})
	}
	return append([][]cell{header}, rows...)
}

var (
	isoDay     = regexp.MustCompile(`^(\d{4})-(\d\d)-(\d\d)T?`)
	thousands  = regexp.MustCompile(`^(-?\d{1,3})(\d{3})\b`)
	hl7Escapes = strings.NewReplacer(`\`, `\E\`, "^", `\S\`, "&", `\T\`)
)

func germanCSV(rows [][]cell) string {
	var out strings.Builder
	w := csv.NewWriter(&out)
	w.Comma = ';'
	for _, row := range withHeader(rows) {
		var fields []string
		for _, c := range row {
			switch c.kind {
			case "number":
				c.text = thousands.ReplaceAllString(strings.Replace(c.text, ".", ",", 1), "$1.$2")
			case "time":
				c.text = isoDay.ReplaceAllString(c.text, "$3.$2.$1 ")
			}
			fields = append(fields, c.text)
		}
		w.Write(fields)
	}
	w.Flush()
	return out.String()
}

func jsonObject(_ int, row []cell) string {
	return "{" + join(row, ",", func(n int, c cell) string {
		if native := c.kind == "number" || c.kind == "json" || c.text == "true" || c.text == "false"; !native {
			c.text = strconv.Quote(c.text)
		}
		return fmt.Sprintf(`"f%d":%s`, n, c.text)
	}) + "}"
}

func xmlElement(_ int, row []cell) string {
	return "<row>" + join(row, "", func(n int, c cell) string { return fmt.Sprintf("<f%d>%s</f%[1]d>", n, html.EscapeString(c.text)) }) + "</row>"
}

func fixedLine(_ int, row []cell) string {
	return join(row, "", func(_ int, c cell) string { return fmt.Sprintf("%-130s", c.text) })
}

func hl7Message(n int, row []cell) string {
	return fmt.Sprintf("MSH|^~\\&|a|b|c|d|20270301||ADT^A01|%d|P|2.5||||||UNICODE UTF-8\rZVA|%s\r", n, join(row, "|", func(_ int, c cell) string {
		if c.kind == "time" {
			return strings.NewReplacer(":", "", "Z", "+0000").Replace(isoDay.ReplaceAllString(c.text, "$1$2$3"))
		}
		return hl7Escapes.Replace(c.text)
	}))
}

// workbook has numeric cells for the numbers that Excel can store.
func workbook(rows [][]cell) string {
	const (
		schemas   = "http://schemas.openxmlformats.org/"
		main      = schemas + "spreadsheetml/2006/main"
		relations = schemas + "officeDocument/2006/relationships"
		relation  = `<Relationships xmlns="` + schemas + `package/2006/relationships"><Relationship Id="r1" Type="` + relations + `/%s" Target="%s"/></Relationships>`
	)
	sheet := join(withHeader(rows), "", func(_ int, row []cell) string {
		return "<row>" + join(row, "", func(_ int, c cell) string {
			if c.kind == "number" && len(c.text) <= 15 {
				number, _ := strconv.ParseFloat(c.text, 64)
				return fmt.Sprintf("<c><v>%.17G</v></c>", number)
			}
			return `<c t="inlineStr"><is><t>` + html.EscapeString(c.text) + "</t></is></c>"
		}) + "</row>"
	})
	var out bytes.Buffer
	archive := zip.NewWriter(&out)
	for name, content := range map[string]string{
		"_rels/.rels":                fmt.Sprintf(relation, "officeDocument", "xl/workbook.xml"),
		"xl/_rels/workbook.xml.rels": fmt.Sprintf(relation, "worksheet", "sheet.xml"),
		"xl/workbook.xml":            `<workbook xmlns="` + main + `" xmlns:r="` + relations + `"><sheets><sheet name="S" sheetId="1" r:id="r1"/></sheets></workbook>`,
		"xl/sheet.xml":               `<worksheet xmlns="` + main + `"><sheetData>` + sheet + "</sheetData></worksheet>",
	} {
		w, _ := archive.Create(name)
		w.Write([]byte(content))
	}
	archive.Close()
	return out.String()
}
