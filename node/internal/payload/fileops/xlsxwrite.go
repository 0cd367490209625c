package fileops

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"iter"
	"slices"

	"signalbox.internal/node/internal/payload/xlsx"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
	"signalbox.internal/odb/textfile"
)

type formatArgs struct {
	Sheets []sheetArgs `json:"sheets"`
	Name   string      `json:"name"`
}

type sheetArgs struct {
	Sheet    string       `json:"sheet"`
	JSONL    *data        `json:"jsonl"`
	CSV      *csvSource   `json:"csv"`
	Columns  []columnArgs `json:"columns"`
	Header   *bool        `json:"header"`
	Decimal  string       `json:"decimal"`
	Truncate bool         `json:"truncate"`
}

type columnArgs struct {
	Name   string    `json:"name"`
	Title  string    `json:"title"`
	Type   xlsx.Type `json:"type"`
	Format string    `json:"format"`
	Width  float64   `json:"width"`
}

func xlsxFormat(ctx context.Context, blobs *service.Blobs, a formatArgs) (any, error) {
	if err := xlsx.CheckSheetCount(len(a.Sheets)); err != nil {
		return nil, err
	}
	tables := make([]xlsx.Table, len(a.Sheets))
	for i, sheet := range a.Sheets {
		var err error
		if tables[i], err = sheet.table(ctx, blobs); err != nil {
			return nil, err
		}
	}
	return blobs.Write(xlsx.MediaType, a.Name, func(w io.Writer) error { return xlsx.Write(w, tables) })
}

func (a sheetArgs) check() error {
	const maxWidth = 255
	if (a.JSONL == nil) == (a.CSV == nil) {
		return fault.New(fault.Arguments, "a sheet needs exactly one of jsonl and csv")
	}
	if !slices.Contains([]string{"", "point", "comma", ".", ","}, a.Decimal) {
		return fault.New(fault.Arguments, "the decimal option must be point or comma")
	}
	if len(a.Columns) > xlsx.MaxColumns {
		return fault.New(fault.Limit, "a sheet may have at most %d columns", xlsx.MaxColumns)
	}
	for _, c := range a.Columns {
		if !slices.Contains([]xlsx.Type{xlsx.AsIs, xlsx.AsText, xlsx.AsNumber, xlsx.AsDate}, c.Type) {
			return fault.New(fault.Arguments, "the type of column %s must be text, number or date", fault.Quote(c.Name))
		}
		if c.Width < 0 || c.Width > maxWidth {
			return fault.New(fault.Arguments, "the width of column %s must be between 0 and %d", fault.Quote(c.Name), maxWidth)
		}
	}
	return nil
}

func (a sheetArgs) table(ctx context.Context, blobs *service.Blobs) (xlsx.Table, error) {
	t := xlsx.Table{Name: a.Sheet, Header: a.Header == nil || *a.Header, Truncate: a.Truncate}
	t.Comma = a.Decimal == "comma" || a.Decimal == ","
	if err := a.check(); err != nil {
		return t, err
	}
	names := make([]string, len(a.Columns))
	for i, c := range a.Columns {
		names[i] = c.Name
		t.Columns = append(t.Columns, xlsx.Column{Title: cmp.Or(c.Title, c.Name), Type: c.Type, Format: c.Format, Width: c.Width})
	}
	if a.CSV != nil {
		source, err := a.CSV.open(ctx, blobs)
		if err == nil {
			err = a.CSV.fill(&t, source, names, a.Decimal != "")
		}
		return t, err
	}
	source, err := a.JSONL.open(ctx, blobs)
	if err == nil && len(names) == 0 {
		names, err = keysOf(source)
		for _, name := range names {
			t.Columns = append(t.Columns, xlsx.Column{Title: name})
		}
	}
	t.Header = t.Header && len(names) > 0
	t.Rows = jsonRows(source, names)
	return t, err
}

// eachLine calls visit with every line that is not blank, until it returns false.
func eachLine(source *io.SectionReader, visit func(row int, line []byte) bool) error {
	scanner := bufio.NewScanner(io.NewSectionReader(source, 0, source.Size()))
	scanner.Buffer(make([]byte, 64<<10), xlsx.DefaultMaxRowBytes)
	row := 1
	for ; scanner.Scan() && scanner.Err() == nil; row++ {
		line := bytes.TrimSpace(textfile.TrimMark(scanner.Bytes()))
		if len(line) > 0 && !visit(row, line) {
			return nil
		}
	}
	if errors.Is(scanner.Err(), bufio.ErrTooLong) {
		return fault.New(fault.Limit, "row %d is larger than %d bytes", row, xlsx.DefaultMaxRowBytes)
	}
	return scanner.Err()
}

// keysOf returns the keys of all objects, in order of first appearance.
func keysOf(source *io.SectionReader) (keys []string, err error) {
	const maxKeyBytes = 1 << 20
	seen, size := map[string]bool{}, 0
	fits := func() bool { return len(keys) <= xlsx.MaxColumns && size <= maxKeyBytes }
	err = eachLine(source, func(_ int, line []byte) bool {
		if ordered.CheckDepth(line, 0) != nil {
			return false // reported when the row is written
		}
		ordered.Members(line, func(key string, _ json.RawMessage) {
			if !seen[key] && fits() {
				seen[key], keys, size = true, append(keys, key), size+len(key)
			}
		})
		return fits()
	})
	if !fits() {
		return nil, fault.New(fault.Limit, "the rows have more than %d different keys, or very long ones; set the columns option", xlsx.MaxColumns)
	}
	return keys, err
}

// jsonRows reads objects by name and arrays by position.
func jsonRows(source *io.SectionReader, names []string) iter.Seq2[[]xlsx.Cell, error] {
	return func(yield func([]xlsx.Cell, error) bool) {
		var cells []xlsx.Cell
		err := eachLine(source, func(row int, line []byte) bool {
			value, err := ordered.Decode(line)
			cells = cells[:0]
			switch v := value.(type) {
			case *ordered.Object:
				for _, name := range names {
					member, _ := v.Get(name)
					cells = append(cells, cellOf(member))
				}
			case []any:
				for _, item := range v {
					cells = append(cells, cellOf(item))
				}
			default:
				reason := "it is neither an object nor an array"
				if e, ok := errors.AsType[*fault.Error](err); ok {
					reason = e.Message
				}
				yield(nil, fault.New(xlsx.CodeValue, "cannot write row %d: %s", row, reason).With(ordered.Of("row", row)))
				return false
			}
			return yield(cells, nil)
		})
		if err != nil {
			yield(nil, err)
		}
	}
}

func cellOf(value any) xlsx.Cell {
	switch v := value.(type) {
	case nil:
		return xlsx.Cell{}
	case string:
		return xlsx.Cell{Text: v}
	case json.Number:
		return xlsx.Cell{Text: string(v), Kind: xlsx.Number}
	}
	text, _ := ordered.Append(nil, value, 0) // decoded JSON can always be encoded
	if _, ok := value.(bool); ok {
		return xlsx.Cell{Text: string(text), Kind: xlsx.Boolean}
	}
	return xlsx.Cell{Text: string(text)}
}
