package output

import (
	"slices"
	"unicode/utf8"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/layout"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library"
	"signalbox.internal/node/service"
)

// This file writes fixed-width text and CSV with a layout.

func (w *writer) newLineWriter() *layout.Writer {
	return w.lines.NewWriter(layout.Writing{IsFixed: w.Format == "fixed", OnlyASCII: w.Charset == "", Numbers: w.Numbers, Comma: w.Comma})
}

func (w *writer) frameOfRun(run *pipeline.Run) (any, error) {
	if w.Frame == nil {
		return nil, nil
	}
	frame, err := w.Frame(run, run.Meta)
	if err != nil || w.lines == nil {
		return nil, err
	}
	w.checked = w.newLineWriter()
	return frame, w.checkEnds(run, frame)
}

func (w *writer) checkBody(row any) error {
	rows, err := w.checked.Body(row)
	if err != nil {
		return err
	}
	return w.checkFormulas(rows)
}

func (w *writer) checkEnds(run *pipeline.Run, frame any) error {
	head, tail, err := w.checked.Ends(frame)
	if err == nil && !isUTF8(w.charset) {
		err = checkLetters(run, frame, w.charset)
	}
	if err != nil {
		return err
	}
	return w.checkFormulas(slices.Concat(head, tail))
}

func (w *writer) checkFormulas(rows []layout.Row) error {
	for i := 0; w.Format == "csv" && w.For == "" && i < len(rows); i++ {
		if err := checkNoFormula(rows[i].Fields, false); err != nil {
			return err
		}
	}
	return nil
}

func (w *writer) appendLines(out []byte, rows []layout.Row) []byte {
	format := library.CSVFormat{CRLF: w.lineEnd() == "crlf"}
	if w.Delimiter != "" {
		format.Delimiter, _ = utf8.DecodeRuneInString(w.Delimiter)
	}
	for _, row := range rows {
		for i, cell := range row.Cells {
			if w.Format == "fixed" {
				out = append(out, cell...)
			} else {
				row.Cells[i] = value.AsString(csvCell(cell, w.For == Spreadsheet))
			}
		}
		switch {
		case w.Format != "fixed":
			out = format.AppendRow(out, row.Cells)
		case format.CRLF:
			out = append(out, "\r\n"...)
		default:
			out = append(out, '\n')
		}
	}
	return out
}

// lineFile is a [document] whose head is written last, because it can have totals.
type lineFile struct {
	spool
	target *writer
	run    *pipeline.Run
	lines  *layout.Writer
	frame  any
	body   section
}

func (w *writer) newLineFile(run *pipeline.Run, frame any) *lineFile {
	return &lineFile{spool: spool{blobs: run.Blobs}, target: w, run: run, lines: w.newLineWriter(), frame: frame}
}

func (f *lineFile) add(results []any) error {
	for _, result := range results {
		rows, err := f.lines.Body(result)
		if err != nil {
			return err
		}
		f.body.pending = f.target.appendLines(f.body.pending, rows)
		if err := f.store(&f.body); err != nil {
			return err
		}
	}
	return nil
}

func (f *lineFile) finish() (service.Blob, error) {
	defer f.discard()
	w := f.target
	head, tail, err := f.lines.Ends(f.frame)
	if err != nil {
		return service.Blob{}, err
	}
	mediaType, mark := "text/csv", byteOrderMark(&w.Options)
	if w.Format == "fixed" {
		mediaType, mark = "text/plain", byteOrderMark(&Options{Charset: w.Charset})
	}
	file, err := w.newContent(f.run, new([]byte), form{mediaType: mediaType, head: mark + string(w.appendLines(nil, head)), tail: string(w.appendLines(nil, tail))})
	if err != nil {
		return service.Blob{}, err
	}
	for part, err := range f.parts(&f.body) {
		*file.buffer = append(*file.buffer, part...)
		if err == nil {
			err = file.flush()
		}
		if err != nil {
			file.discard()
			return service.Blob{}, err
		}
	}
	return file.finish()
}
