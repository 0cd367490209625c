package output

import (
	"cmp"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

func xmlForm(run *pipeline.Run, o *Options, isSingle bool) (form, error) {
	form := form{
		mediaType: "application/xml",
		head:      `<?xml version="1.0" encoding="` + cmp.Or(o.Charset, "UTF-8") + "\"?>\n",
		row:       func(out []byte, row any, _ bool) ([]byte, error) { return appendXML(run, out, row) },
	}
	if isSingle && o.Root == "" {
		return form, nil
	}
	root, err := pipeline.FormatXML(value.Of(cmp.Or(o.Root, "records"), "|"), false)
	start, end, _ := strings.Cut(root, "|")
	form.head, form.tail = form.head+start+"\n", end+"\n"
	return form, err
}

// elementOf returns the only element in a row, or else the row as the element record.
func elementOf(row any) (name string, content any) {
	if object := value.AsObject(row); object.Len() == 1 {
		if _, isList := object.Values()[0].([]any); !isList {
			return object.Keys()[0], object.Values()[0]
		}
	}
	return "record", row
}

// isPlainRow reports whether appendPlain can write a row.
func isPlainRow(name string, content any) bool {
	_, isList := content.([]any)
	return content != nil && !isList && isPlainElement(name, content, 0)
}

// formattedRows has the text of the rows that the library has formatted for their check, until they are written.
type formattedRows struct {
	texts map[*value.Object]string
	size  int
}

func checkXML(run *pipeline.Run, row any) error {
	name, content := elementOf(row)
	if isPlainRow(name, content) {
		return nil
	}
	text, err := pipeline.FormatXML(value.Of(name, content), false)
	if err != nil {
		return run.Rejecting(err, cannotEncode)
	}
	if object := value.AsObject(row); object != nil {
		formatted := run.Shared[formattedRows]()
		if formatted.texts == nil || formatted.size > pipeline.BatchBytes { // some rows are never written
			*formatted = formattedRows{texts: map[*value.Object]string{}}
		}
		formatted.texts[object] = text
		formatted.size += len(text)
	}
	return nil
}

func appendXML(run *pipeline.Run, out []byte, row any) (_ []byte, err error) {
	name, content := elementOf(row)
	if isPlainRow(name, content) {
		return append(appendPlain(out, name, content), '\n'), nil
	}
	formatted := run.Shared[formattedRows]()
	text, isKnown := formatted.texts[value.AsObject(row)]
	if isKnown {
		delete(formatted.texts, value.AsObject(row))
		formatted.size -= len(text)
	} else {
		text, err = pipeline.FormatXML(value.Of(name, content), false)
	}
	return append(append(out, text...), '\n'), err
}
