package integration_test

import (
	"archive/zip"
	"bytes"
	"cmp"
	"compress/gzip"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"
	"go.yaml.in/yaml/v4"

	"signalbox.internal/node/internal/payload/xlsx/xlsxtest"
	"signalbox.internal/node/library/charset"
)

// caseContent describes the bytes of an input, a reply or an expected result.
type caseContent struct {
	Text     string
	File     string
	Parts    []caseContent
	Workbook [][]string
	Zip      map[string]caseContent

	Repeat    int
	From      *int
	Separator string
	Charset   string
	Gzip      bool

	// Only an input has these.
	Name, Path string
	Headers    map[string]string
}

func (c *caseContent) UnmarshalYAML(n *yaml.Node) error {
	type plain caseContent
	switch n.Kind {
	case yaml.MappingNode:
		return decodeStrictly(n, (*plain)(c))
	case yaml.SequenceNode:
		return decodeStrictly(n, &c.Parts)
	default:
		return n.Decode(&c.Text)
	}
}

func (c *caseSite) render(content caseContent) string {
	c.t.Helper()
	text := content.Text
	switch {
	case content.File != "":
		text = c.read(c.folder.path(content.File))
	case content.Workbook != nil:
		text = string(xlsxtest.Workbook(content.Workbook))
	case content.Zip != nil:
		text = c.zipped(content.Zip)
	}
	for _, part := range content.Parts {
		text += c.render(part)
	}
	if content.Repeat > 0 {
		copies, first := make([]string, content.Repeat), *cmp.Or(content.From, new(1))
		for i := range copies {
			copies[i] = strings.ReplaceAll(text, "{n}", strconv.Itoa(first+i))
		}
		text = strings.Join(copies, content.Separator)
	}
	if content.Charset != "" {
		encoded, err := charset.Encode(content.Charset, []byte(text))
		c.must(err)
		text = string(encoded)
	}
	if content.Gzip {
		var compressed strings.Builder
		w := gzip.NewWriter(&compressed)
		_, err := io.WriteString(w, text)
		c.must(cmp.Or(err, w.Close()))
		text = compressed.String()
	}
	return text
}

func (c *caseSite) zipped(entries map[string]caseContent) string {
	c.t.Helper()
	var archive strings.Builder
	w := zip.NewWriter(&archive)
	for _, name := range slices.Sorted(maps.Keys(entries)) {
		entry, err := w.Create(name)
		c.must(err)
		_, err = io.WriteString(entry, c.render(entries[name]))
		c.must(err)
	}
	c.must(w.Close())
	return archive.String()
}

// readable returns a workbook as text, and any other file unchanged.
func (c *caseSite) readable(name, content string) string {
	c.t.Helper()
	if !strings.HasSuffix(name, ".xlsx") || !strings.HasPrefix(content, "PK") {
		return content
	}
	book, err := excelize.OpenReader(bytes.NewReader([]byte(content)))
	c.must(err)
	defer book.Close()
	var text strings.Builder
	for _, sheet := range book.GetSheetList() {
		rows, err := book.GetRows(sheet, excelize.Options{RawCellValue: true})
		c.must(err)
		text.WriteString("# " + sheet + "\n")
		for y, row := range rows {
			for x, value := range row {
				cell, err := excelize.CoordinatesToCellName(x+1, y+1)
				c.must(err)
				kind, err := book.GetCellType(sheet, cell)
				c.must(err)
				if kind == excelize.CellTypeInlineString || kind == excelize.CellTypeSharedString {
					row[x] = strconv.Quote(value)
				}
			}
			text.WriteString(strings.Join(row, ",") + "\n")
		}
	}
	return text.String()
}
