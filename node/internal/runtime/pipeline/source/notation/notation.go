// Package notation fails an input whose numbers or dates are written in another notation. Some of its values would be
// valid in both, and be stored with the wrong meaning.
package notation

import (
	"cmp"
	"strconv"
	"strings"

	evidence "signalbox.internal/node/internal/payload/notation"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// Column is a field of the source that is read as a number or date.
type Column = evidence.Column

// maxCited is the number of columns that a rejection describes.
const maxCited = 5

var (
	fileMisread = reject.Reason{
		Code: "other_notation",
		Text: "{subject} has another notation, so this attempt wrote nothing: {details}; save it with the expected notation, " +
			"or change source.decimal or source.date_format",
	}
	delimiterMisread = reject.Reason{
		Code: "other_notation_delimiter",
		Text: "{subject} has another notation, so this attempt wrote nothing: {details}; save it with the expected notation, " +
			`set source.delimiter to "," if the notation is right, or change source.decimal`,
	}
)

var expectations = map[string]string{
	"point":        "a decimal point",
	"comma":        "a decimal comma",
	evidence.Plain: "a decimal point, because no decimal mark is set",
}

// FileError returns the rejection of a file with conflicts. Its name can be empty.
func FileError(name string, conflicts []evidence.Conflict) error {
	reason := fileMisread
	if conflicts[0].ByDelimiter {
		reason = delimiterMisread
	}
	return reason.New("subject", cmp.Or(name, "the input"), "details", describe(conflicts, "line"))
}

// describe lists conflicts. unit is what the positions count. Without it, they are omitted.
func describe(conflicts []evidence.Conflict, unit string) (text reject.Phrase) {
	for i, conflict := range conflicts[:min(len(conflicts), maxCited)] {
		if i > 0 {
			text = append(text, "; ")
		}
		expected := cmp.Or(expectations[conflict.Read], "the format "+conflict.Read)
		text = append(text, "the column "+value.JSON(strings.Join(conflict.Path, "."))+" should have "+expected+", but ", evidenceOf(conflict, unit))
		if conflict.Misread != nil {
			text = append(text, ", so ", cite(*conflict.Misread, unit), " could be misread")
		}
	}
	return text
}

func evidenceOf(conflict evidence.Conflict, unit string) reject.Phrase {
	if conflict.ByDelimiter {
		return reject.Phrase{"the file is separated by commas"}
	}
	text := reject.Phrase{"has "}
	for i, example := range conflict.Examples {
		if i > 0 {
			text = append(text, " and ")
		}
		text = append(text, cite(example, unit))
	}
	return text
}

func cite(example evidence.Example, unit string) reject.Phrase {
	if unit == "" {
		return reject.Phrase{reject.Excerpt(example.Value)}
	}
	return reject.Phrase{reject.Excerpt(example.Value), " in " + unit + " " + strconv.Itoa(example.Line)}
}
