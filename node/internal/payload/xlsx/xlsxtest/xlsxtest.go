// Package xlsxtest builds workbooks for tests. Like Excel, and unlike package xlsx, it stores each
// text once in a string table.
package xlsxtest

import (
	"archive/zip"
	"bytes"
	"fmt"
	"html"
	"io"
	"strings"
)

// Workbook returns a workbook whose sheets are named 1, 2 and so on. A cell is text, unless it
// starts with "<c" and is then the cell's XML. Style 1 is a date with a time. A mergeCell
// element adds a merged range instead of a cell.
func Workbook(sheets ...[][]string) []byte {
	var file bytes.Buffer
	z := zip.NewWriter(&file)
	add := func(name, content string) {
		w, _ := z.Create("xl/" + name) //nolint:errcheck // a buffer does not fail
		_, _ = io.WriteString(w, content)
	}
	var table, list, relationships strings.Builder
	indexes := map[string]int{}
	for i, rows := range sheets {
		var sheet, merges strings.Builder
		for _, row := range rows {
			sheet.WriteString("<row>")
			for _, cell := range row {
				if strings.HasPrefix(cell, "<mergeCell") {
					merges.WriteString(cell)
					continue
				}
				if strings.HasPrefix(cell, "<c") {
					sheet.WriteString(cell)
					continue
				}
				if _, known := indexes[cell]; !known {
					indexes[cell] = len(indexes)
					fmt.Fprintf(&table, "<si><t>%s</t></si>", html.EscapeString(cell))
				}
				fmt.Fprintf(&sheet, `<c t="s"><v>%d</v></c>`, indexes[cell])
			}
			sheet.WriteString("</row>")
		}
		add(fmt.Sprintf("%d.xml", i), "<worksheet><sheetData>"+sheet.String()+"</sheetData>"+merges.String()+"</worksheet>")
		fmt.Fprintf(&list, `<sheet name="%d" id="%d"/>`, i+1, i)
		fmt.Fprintf(&relationships, `<Relationship Id="%d" Type="worksheet" Target="%[1]d.xml"/>`, i)
	}
	add("workbook.xml", "<workbook><sheets>"+list.String()+"</sheets></workbook>")
	add("strings.xml", "<sst>"+table.String()+"</sst>")
	add("styles.xml", `<styleSheet><cellXfs><xf/><xf numFmtId="22"/></cellXfs></styleSheet>`)
	add("_rels/workbook.xml.rels", "<Relationships>"+relationships.String()+
		`<Relationship Id="t" Type="sharedStrings" Target="strings.xml"/><Relationship Id="s" Type="styles" Target="styles.xml"/></Relationships>`)
	_ = z.Close() // a buffer does not fail
	return file.Bytes()
}
