package propose

import (
	"bytes"
	"encoding/csv"
	"slices"
	"strings"
	"unicode"

	"signalbox.internal/node/internal/payload/xlsx"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/odb/textfile"
)

// surveyedRows is the number of a sample's rows that are examined for its layout.
const surveyedRows = 60

// rowShape describes a row that is not blank.
type rowShape struct {
	line   int
	extent int // the position of its last value
	filled int
	words  int // cells with a letter
}

func appendShape(rows []rowShape, line int, cells []string) []rowShape {
	row := rowShape{line: line}
	for i, cell := range cells {
		if strings.TrimSpace(cell) != "" {
			row.extent, row.filled = i+1, row.filled+1
		}
		if strings.ContainsFunc(cell, unicode.IsLetter) {
			row.words++
		}
	}
	if row.filled == 0 {
		return rows
	}
	return append(rows, row)
}

// Skip proposes the number of lines above the header of a CSV file or a sheet.
func Skip(format, label, sheet string, data []byte) int {
	switch format {
	case "xlsx":
		return linesAboveHeader(sheetShapes(data, sheet))
	case "csv":
		text, _ := charset.UTF8(label, data[:bytes.LastIndexAny(data, "\r\n")+1]) // reading the sample reports an error
		if textfile.IsUTF16(data) {
			text, _ = charset.UTF8(label, data) // as above
		}
		return linesAboveHeader(delimitedShapes(text))
	}
	return 0
}

// linesAboveHeader finds the last row of names that is wider than all rows above it, as most rows below it are.
func linesAboveHeader(rows []rowShape) (skip int) {
	var above rowShape
	isWider := func(r rowShape) bool { return r.extent > above.extent || r.filled > above.filled+1 }
	for i, row := range rows {
		below := rows[i+1:]
		hasNames := row.filled > 1 && 2*row.words >= row.filled
		if i > 0 && hasNames && isWider(row) && 2*count(below, isWider) >= max(len(below), 1) {
			skip = row.line - 1
		}
		above.extent, above.filled = max(above.extent, row.extent), max(above.filled, row.filled)
	}
	return skip
}

func sheetShapes(data []byte, sheet string) (rows []rowShape) {
	reader, err := xlsx.Open(bytes.NewReader(data), int64(len(data)), xlsx.Options{Sheet: sheet})
	if err != nil {
		return nil
	}
	defer func() { _ = reader.Close() }() // nothing is lost if that fails
	for len(rows) < surveyedRows {
		line, cells, err := reader.Next()
		if err != nil {
			break
		}
		texts := make([]string, len(cells))
		for i, cell := range cells {
			texts[i] = cell.Text
		}
		rows = appendShape(rows, line, texts)
	}
	return rows
}

// delimitedShapes splits text at the delimiter that separates the most words. Decimal commas separate none.
func delimitedShapes(text []byte) (best []rowShape) {
	most := 0
	for _, delimiter := range "\t;|," {
		rows, score := shapesWith(text, delimiter), 0
		for _, row := range rows {
			score += row.words + min(row.extent, 2)
		}
		if score > most {
			best, most = rows, score
		}
	}
	return best
}

func shapesWith(text []byte, delimiter rune) (rows []rowShape) {
	reader := csv.NewReader(bytes.NewReader(text))
	reader.Comma, reader.LazyQuotes, reader.FieldsPerRecord = delimiter, true, -1
	for len(rows) < surveyedRows {
		cells, err := reader.Read()
		if err != nil {
			break
		}
		line, _ := reader.FieldPos(0)
		if line > 1 || !strings.HasPrefix(strings.ToLower(cells[0]), "sep=") { // it declares the delimiter, and is no title
			rows = appendShape(rows, line, cells)
		}
	}
	return rows
}

// isFixedWidth reports whether text has no delimiter, and its lines are padded with spaces or are equally long.
func isFixedWidth(text []byte) bool {
	const minLength = 16
	lines := strings.FieldsFunc(string(text[:min(len(text), 64<<10)]), func(r rune) bool { return r == '\r' || r == '\n' })
	lines = lines[:min(len(lines), surveyedRows)]
	isDelimited := func(r rowShape) bool { return r.extent > 1 }
	for _, delimiter := range "\t;|," {
		rows := shapesWith(text, delimiter)
		// In padded lines, a comma that separates no names is a decimal comma.
		if 2*count(rows, isDelimited) > len(rows) && (delimiter != ',' || rows[0].words > 1 || !strings.Contains(lines[0], "  ")) {
			return false
		}
	}
	isPadded := func(line string) bool { return strings.Contains(strings.TrimSpace(line), "  ") }
	differs := func(line string) bool { return len([]rune(line)) != len([]rune(lines[0])) }
	return len(lines) > 1 && (2*count(lines, isPadded) > len(lines) || len(lines[0]) >= minLength && !slices.ContainsFunc(lines, differs))
}
