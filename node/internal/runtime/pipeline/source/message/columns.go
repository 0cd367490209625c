package message

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

const columnAdvice = "; its columns are {columns}; correct the input, or edit the integration{advice}"

var (
	noColumn     = reject.Reason{Code: "input_column_missing", Kind: reject.ShapeChanged, Text: "the input has no column {missing}" + columnAdvice}
	noFileColumn = reject.Reason{
		Code: "file_column_missing", Kind: reject.ShapeChanged,
		Text: "the file {file} has no column {missing}, so this attempt wrote nothing" + columnAdvice,
	}
)

// checkRecords describes the first record that lacks an expected column.
func (s *source) checkRecords(records []any) *reject.Error {
	if len(s.Expect) == 0 {
		return nil
	}
	var checked *value.Shape
	for _, record := range records {
		if shape := value.AsObject(record).Shape(); shape != checked {
			if changed := checkColumns(shape.Keys(), s.Expect, ""); changed != nil {
				return changed
			}
			checked = shape
		}
	}
	return nil
}

// checkColumns describes the expected columns that a table lacks. file is the name of an entry or an attachment.
func checkColumns(columns, expected []string, file string) *reject.Error {
	var missing []string
	for _, name := range expected {
		if !slices.Contains(columns, name) {
			missing = append(missing, name)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	advice := ""
	if len(columns) == 1 && len(missing) > 1 {
		advice = "; if that is a title, set source.skip"
	}
	params := []any{"missing", listOf(missing), "columns", reject.Content(listOf(columns)), "advice", advice}
	if file == "" {
		return noColumn.New(params...).WithFields(missing...)
	}
	return noFileColumn.New(append(params, "file", reject.Content(file))...).WithFields(missing...)
}

func listOf(names []string) string {
	const maxNames, maxLength = 20, 60
	quoted := make([]string, min(len(names), maxNames))
	for i := range quoted {
		quoted[i] = value.JSON(value.Prefix(names[i], maxLength))
	}
	return strings.Join(quoted, ", ")
}
