package output

import (
	"cmp"
	"io"
	"iter"
	"slices"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/internal/payload/xlsx"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/layout"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

const maxSheets = 250

var (
	invalidSheet = reject.Reason{
		Code: "sheet_name",
		Text: `{name} cannot be the name of a sheet, which has 1 to 31 characters other than [ ] : * ? / and \; correct it, or change it with a function`,
	}
	tooManySheets = reject.Reason{Code: "sheet_limit", Text: "the workbook would have more than {limit} sheets; name them after a field with fewer values"}
	sharedSheet   = reject.Reason{Code: "sheet_shared", Text: "two targets write the sheet {name}; add a word to the sheet's name in one of them"}
)

func (w *writer) prepareSheets() {
	for _, part := range w.Parts() {
		var lines *layout.Layout
		if part.Layout != nil {
			lines = layout.New(part.Layout)
		}
		w.sheets = append(w.sheets, lines)
	}
}

// sheetRows returns the sheet of a result, the index of its part, and its rows. A line without fields has no row.
func (w *writer) sheetRows(result any) (sheet string, part int, rows []layout.Row) {
	sheet, part = w.Sheet, len(w.Earlier)
	if w.NamesSheets {
		sheet, part = value.AsString(value.Get(result, "sheet")), min(max(value.AsInt(value.Get(result, "part")), 0), part)
		result = value.Get(result, "row")
	}
	if w.sheets[part] == nil {
		return sheet, part, []layout.Row{{Fields: value.AsObject(result)}}
	}
	for _, row := range w.sheets[part].File.AppendRows(nil, value.AsObject(result)) {
		for _, child := range row.Kind.Children {
			row.Fields = row.Fields.Without(child.Name)
		}
		if row.Fields.Len() > 0 {
			rows = append(rows, row)
		}
	}
	return sheet, part, rows
}

func (w *writer) checkSheetRow(result any) error {
	sheet, _, rows := w.sheetRows(result)
	if w.NamesSheets && w.Sheet == "" && !xlsx.IsSheetName(sheet) {
		return invalidSheet.New("name", reject.Excerpt(sheet))
	}
	for _, row := range rows {
		if err := checkCells(row.Fields); err != nil {
			return err
		}
	}
	return nil
}

// sheet has a line of JSON for each row: whether it is bold, and its fields.
type sheet struct {
	section
	name    string
	part    int
	columns []Column
	isOpen  bool            // its columns are the fields of its rows
	known   map[string]bool // those so far
	shape   *value.Shape    // of its latest row
	hasBold bool
}

// workbook is a [document] whose rows can alternate between its sheets.
type workbook struct {
	spool
	target *writer
	run    *pipeline.Run
	sheets []*sheet
	byName map[string]*sheet
}

func (w *writer) newWorkbook(run *pipeline.Run) *workbook {
	return &workbook{spool: spool{blobs: run.Blobs}, target: w, run: run, byName: map[string]*sheet{}}
}

func (b *workbook) sheetOf(name string, part int) (*sheet, error) {
	s := b.byName[name]
	if s != nil && s.part == part {
		return s, nil
	}
	if slices.ContainsFunc(b.sheets, func(other *sheet) bool { return other.part != part && strings.EqualFold(other.name, name) }) {
		return nil, sharedSheet.New("name", reject.Excerpt(name))
	}
	if len(b.sheets) == maxSheets {
		return nil, tooManySheets.New("limit", maxSheets)
	}
	columns := b.target.Parts()[part].Columns
	s = &sheet{name: name, part: part, columns: columns, isOpen: len(columns) == 0, known: map[string]bool{}}
	b.sheets, b.byName[name] = append(b.sheets, s), s
	return s, nil
}

func (b *workbook) add(results []any) error {
	for _, result := range results {
		name, part, rows := b.target.sheetRows(result)
		s, err := b.sheetOf(name, part)
		if err != nil {
			return err
		}
		for _, row := range rows {
			s.add(row)
		}
		if err := b.store(&s.section); err != nil {
			return err
		}
	}
	return nil
}

func (s *sheet) add(row layout.Row) {
	isBold := row.Kind != nil && row.Kind.Bold
	s.pending, s.hasBold = append(value.Append(s.pending, []any{isBold, value.Or(value.From(row.Fields), value.Null)}), '\n'), s.hasBold || isBold
	if !s.isOpen || row.Fields.Shape() == s.shape {
		return
	}
	isComplete := true
	for name, v := range row.Fields.All() {
		isComplete = isComplete && v != nil
		if v != nil && !s.known[name] && len(s.columns) <= xlsx.MaxColumns {
			s.known[name], s.columns = true, append(s.columns, Column{Name: name})
		}
	}
	if isComplete {
		s.shape = row.Fields.Shape()
	}
}

// tables returns the sheets in the order of the targets, and then of their first rows. One with a fixed name exists even
// without rows.
func (b *workbook) tables() (tables []xlsx.Table, _ error) {
	parts := b.target.Parts()
	for i, part := range parts {
		if part.Sheet != "" || len(b.sheets) == 0 && i == len(parts)-1 {
			if _, err := b.sheetOf(part.Sheet, i); err != nil {
				return nil, err
			}
		}
	}
	slices.SortStableFunc(b.sheets, func(x, y *sheet) int { return cmp.Compare(x.part, y.part) })
	for _, s := range b.sheets {
		isBold := new(bool)
		table := xlsx.Table{Name: s.name, Header: len(s.columns) > 0, Rows: b.rowsOf(s, isBold)}
		if s.hasBold {
			table.IsBold = func() bool { return *isBold }
		}
		for _, c := range s.columns {
			table.Columns = append(table.Columns, xlsx.Column{Title: c.Name, Type: xlsx.Type(c.Type), Format: c.Format})
		}
		tables = append(tables, table)
	}
	return tables, nil
}

func (b *workbook) rowsOf(s *sheet, isBold *bool) iter.Seq2[[]xlsx.Cell, error] {
	return func(yield func([]xlsx.Cell, error) bool) {
		var parser value.Parser
		cells := make([]xlsx.Cell, len(s.columns))
		for part, err := range b.parts(&s.section) {
			if err = cmp.Or(err, b.run.Context.Err()); err != nil {
				yield(nil, err)
				return
			}
			for line := range strings.Lines(string(part)) {
				row := value.AsList(parser.ParseValid(line[:len(line)-1]))
				for i, c := range s.columns {
					cells[i] = cellOf(value.Get(row[1], c.Name))
				}
				*isBold = value.IsTruthy(row[0])
				if !yield(cells, nil) {
					return
				}
			}
		}
	}
}

func cellOf(v any) xlsx.Cell {
	switch v := v.(type) {
	case nil, value.NullValue:
		return xlsx.Cell{}
	case string:
		if !utf8.ValidString(v) {
			v = string(withoutSurrogates(v))
		}
		return xlsx.Cell{Text: v}
	case value.Number:
		return xlsx.Cell{Text: string(v), Kind: xlsx.Number}
	case bool:
		return xlsx.Cell{Text: value.JSON(v), Kind: xlsx.Boolean}
	}
	return xlsx.Cell{Text: value.JSON(v)}
}

func (b *workbook) finish() (service.Blob, error) {
	defer b.discard()
	tables, err := b.tables()
	if err != nil {
		return service.Blob{}, err
	}
	file, err := b.blobs.Write(xlsx.MediaType, "", func(w io.Writer) error { return xlsx.Write(w, tables) })
	return file, pipeline.LibraryError(err)
}
