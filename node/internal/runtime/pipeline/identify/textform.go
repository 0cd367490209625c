package identify

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// maxScanDepth limits the levels of JSON that are inspected, because each one scans or copies its content again.
const maxScanDepth = 16

// TextForm writes a form of JSON that does not depend on the order of fields. Stored IDs and digests depend on
// every byte of that form. The zero value is ready for use.
type TextForm struct {
	fields   []canonicalField // a stack, with those of the objects that are being read
	order    []int            // the indexes of the last sorted object's fields
	unsorted []byte
}

// canonicalField has the JSON of a field's name, and the place of the field in the output.
type canonicalField struct {
	name       string
	start, end int
}

// Append appends the form of a valid JSON value.
func (c *TextForm) Append(out []byte, text string) []byte {
	if !isContainer(text, 0) {
		return append(out, text...)
	}
	out, _ = c.appendAt(out, text, 0, 0)
	return out
}

// AppendMembers is like [TextForm.Append] for an object that is already split. It needs the JSON of each value. The
// keys must have had no escapes.
func (c *TextForm) AppendMembers(out []byte, shape *value.Shape, members []string) []byte {
	labels, sorted := shape.Labels()
	out = append(out, '{')
	for _, i := range sorted {
		out = append(out, labels[i]...)
		if isContainer(members[i], 0) {
			out, _ = c.appendAt(out, members[i], 0, 1)
		} else {
			out = append(out, members[i]...)
		}
		out = append(out, ',')
	}
	return append(out, ')')
}

// appendAt appends the form of the value that starts at text[i], and returns its end.
func (c *TextForm) appendAt(out []byte, text string, i, depth int) (_ []byte, end int) {
	if depth == maxScanDepth || !isContainer(text, i) {
		end = valueEnd(text, i)
		return append(out, text[i:end]...), end
	}
	isObject, first := text[i] == '{', len(c.fields)
	out = append(out, text[i])
	for i = skipSeparators(text, i+1); !isClosed(text, i); i = skipSeparators(text, i) {
		field := canonicalField{start: len(out)}
		if isObject {
			field.name, i = nameAt(text, i)
			out = append(out, field.name...)
		}
		out, i = c.appendAt(out, text, i, depth+1)
		out = append(out, ',')
		if isObject {
			field.end = len(out)
			c.fields = append(c.fields, field)
		}
	}
	c.sortFields(out, c.fields[first:])
	c.fields = c.fields[:first]
	return append(out, ')'), min(i+1, len(text))
}

// sortFields rearranges the fields with which out ends.
func (c *TextForm) sortFields(out []byte, fields []canonicalField) {
	if len(fields) < 2 {
		return
	}
	if !c.hasOrderOf(fields) {
		c.order = c.order[:0]
		for i := range fields {
			c.order = append(c.order, i)
		}
		slices.SortFunc(c.order, func(a, b int) int { return strings.Compare(fields[a].name, fields[b].name) })
	}
	start := fields[0].start
	c.unsorted = append(c.unsorted[:0], out[start:]...)
	rest := out[start:]
	for _, i := range c.order {
		n := copy(rest, c.unsorted[fields[i].start-start:fields[i].end-start])
		rest = rest[n:]
	}
}

// hasOrderOf reports whether the last order is the only one that sorts the fields, as for the next row of a table.
func (c *TextForm) hasOrderOf(fields []canonicalField) bool {
	if len(c.order) != len(fields) {
		return false
	}
	for i := 1; i < len(fields); i++ {
		if fields[c.order[i-1]].name >= fields[c.order[i]].name {
			return false
		}
	}
	return true
}
