package output

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// This file shows whole files in a preview, because single results do not show headers, totals and sheets.

// Limits of what is shown.
const maxShownFiles, maxShownSheets = 3, 20

// Render returns the [pipeline.Intent.Render] of a file, or nil if its results show all of it.
func (o *Options) Render() func(run *pipeline.Run, results []any) ([]any, error) {
	if o.Layout == nil && !o.NamesSheets {
		return nil
	}
	return newWriter(*o).render
}

func (w *writer) render(run *pipeline.Run, results []any) (shown []any, err error) {
	if w.Name != nil {
		frame, err := w.frameOfRun(run)
		if err != nil {
			return nil, err
		}
		return w.renderFile(run, "", frame, results)
	}
	for _, result := range results[:min(len(results), maxShownFiles)] {
		rows, err := FirstRows(run, result, pipeline.BatchSize)
		if err == nil {
			rows, err = w.renderFile(run, value.AsString(value.Get(result, "name")), value.Get(result, "frame"), rows)
		}
		if err != nil {
			return nil, err
		}
		shown = append(shown, rows...)
	}
	return shown, nil
}

func (w *writer) renderFile(run *pipeline.Run, name string, frame any, results []any) ([]any, error) {
	if w.lines == nil {
		return w.renderSheets(run, name, results)
	}
	lines, body := w.newLineWriter(), []byte{}
	for i, result := range results {
		rows, err := lines.Body(result)
		if err != nil {
			return nil, err
		}
		if i < maxShown {
			body = w.appendLines(body, rows)
		} else if i == maxShown {
			body = append(body, "…\n"...)
		}
	}
	head, tail, err := lines.Ends(frame)
	text := slices.Concat(w.appendLines(nil, head), body, w.appendLines(nil, tail))
	return []any{value.Of("name", name, "text", strings.ReplaceAll(string(text), "\r\n", "\n"))}, err
}

func (w *writer) renderSheets(run *pipeline.Run, name string, results []any) (shown []any, err error) {
	book := w.newWorkbook(run)
	defer book.discard()
	if err := book.add(results); err != nil {
		return nil, err
	}
	tables, err := book.tables()
	for _, table := range tables[:min(len(tables), maxShownSheets)] {
		var titles, rows []any
		for _, column := range table.Columns {
			titles = append(titles, column.Title)
		}
		for cells, err := range table.Rows {
			if err != nil {
				return nil, err
			}
			texts := make([]any, len(cells))
			for i, cell := range cells {
				texts[i] = cell.Text
			}
			if rows = append(rows, value.Of("cells", texts, "bold", table.IsBold != nil && table.IsBold())); len(rows) == maxShown {
				break
			}
		}
		shown = append(shown, value.Of("name", name, "sheet", table.Name, "columns", titles, "rows", rows))
	}
	return shown, err
}
