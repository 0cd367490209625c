package output

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/field"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/service"
)

const maxCellLength = 32_767

var cellTooLong = reject.Reason{Code: "cell_too_long", Text: "{field} has more than {limit} characters, the limit of a cell"}

// checkFile rejects a result that is a whole file.
func (w *writer) checkFile(run *pipeline.Run, result any) error {
	if _, err := field.CheckName(value.AsString(value.Get(result, "name"))); err != nil {
		return err
	}
	if w.Format == "bytes" {
		return checkBytes(value.AsString(value.Get(result, "name")), value.Get(result, "content"))
	}
	if w.lines != nil {
		w.checked = w.newLineWriter()
	}
	for rows, err := range PartsOf(run, result) {
		if err != nil {
			return err
		}
		for _, row := range rows {
			if err := w.checkRow(run, row); err != nil {
				return err
			}
		}
	}
	if w.lines != nil {
		return w.checkEnds(run, value.Get(result, "frame"))
	}
	return nil
}

// checkRow rejects a row that cannot be written.
func (w *writer) checkRow(run *pipeline.Run, row any) (err error) {
	if w.Format == "hl7" {
		if _, err := HL7Bytes(run, row, false); err != nil {
			return err
		}
	}
	if w.Columns == nil {
		if err := pipeline.CheckNoBlob(row); err != nil {
			return err
		}
	}
	switch {
	case w.lines != nil:
		err = w.checkBody(row)
	case w.Format == "csv" && w.For == "":
		err = checkNoFormula(value.AsObject(row), w.Columns == nil)
	case w.Format == "xml":
		err = checkXML(run, row)
	case w.Format == "xlsx":
		err = w.checkSheetRow(row)
	}
	if err != nil || isUTF8(w.charset) {
		return err
	}
	return checkLetters(run, row, w.charset)
}

func cannotEncode(e *service.Error) bool {
	return e.Code == "xml.value" || e.Code == "xml.namespace" || e.Code == "charset.letter"
}

func isUTF8(label string) bool { return label == "" || strings.EqualFold(label, "utf-8") }

// letters is the buffer of checkLetters.
type letters []byte

// checkLetters rejects a row with a character that a character set lacks.
func checkLetters(run *pipeline.Run, row any, label string) error {
	buffer := run.Shared[letters]()
	*buffer = slices.DeleteFunc(value.Append((*buffer)[:0], row), func(b byte) bool { return b <= '~' })
	if len(*buffer) == 0 {
		return nil
	}
	if _, err := charset.Encode(label, *buffer); err != nil {
		return run.Rejecting(pipeline.LibraryError(err), cannotEncode)
	}
	return nil
}

func checkCells(row *value.Object) error {
	for i, v := range row.Values() {
		text := value.AsString(v)
		if len(text) > maxCellLength && value.Length(text) > maxCellLength || len(value.AsList(v)) > maxCellLength {
			return cellTooLong.New("field", row.Keys()[i], "limit", maxCellLength)
		}
	}
	return nil
}
