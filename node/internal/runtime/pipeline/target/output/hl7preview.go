package output

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/hl7map"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// Limits of a message in the preview.
const (
	maxChanges = 200
	maxValue   = 500
	maxText    = 5000
)

func truncated(text string, limit int) string {
	if start := value.Prefix(text, limit); start != text {
		return start + "…"
	}
	return text
}

// occurrences has the fields of a message's segments.
type occurrences struct {
	names  []string // in the order of their first occurrence
	byName map[string][]*value.Object
}

func occurrencesOf(message any) occurrences {
	found := occurrences{byName: map[string][]*value.Object{}}
	for _, segment := range segmentsOf(message) {
		for name, fields := range value.AsObject(segment).All() {
			if strings.HasPrefix(name, "$") {
				continue
			}
			if found.byName[name] == nil {
				found.names = append(found.names, name)
			}
			found.byName[name] = append(found.byName[name], value.AsObject(fields))
			break
		}
	}
	return found
}

// notation writes values as a message does. It retains the first error.
type notation struct {
	header *value.Object
	err    error
}

func (n *notation) lines(message any) []string {
	m, err := parsedHL7(message)
	var text string
	if err == nil {
		text, err = m.Format()
	}
	n.err = cmp.Or(n.err, pipeline.LibraryError(err))
	return strings.Split(text, "\r")
}

func (n *notation) field(v any) string {
	lines := n.lines(value.Of("segments", []any{
		value.Of("MSH", value.Of("1", n.header.Get("1"), "2", n.header.Get("2"))),
		value.Of("ZZZ", value.Of("1", value.Or(v, ""))),
	}))
	if len(lines) < 2 {
		return ""
	}
	return lines[1][len(value.Prefix(lines[1], len("ZZZ|"))):]
}

func (n *notation) changes(before, after occurrences) []any {
	changes := []any{}
	for _, name := range after.names {
		for i, fields := range after.byName[name] {
			var old *value.Object
			if i < len(before.byName[name]) {
				old = before.byName[name][i]
			}
			label := name
			if len(after.byName[name]) > 1 {
				label = fmt.Sprintf("%s[%d]", name, i+1)
			}
			for _, number := range old.Merge(fields).Keys() {
				if value.Same(old.Get(number), fields.Get(number)) || len(changes) == maxChanges {
					continue
				}
				if was, is := n.field(old.Get(number)), n.field(fields.Get(number)); was != is {
					changes = append(changes, value.Of("field", label+"-"+number, "before", truncated(was, maxValue), "after", truncated(is, maxValue)))
				}
			}
		}
	}
	return changes
}

// ShowHL7 shows how a message differs from the one that it started as: {title, changes, dropped, text}. The title has
// MSH-9 and MSH-10, and the text has one segment per line. Values are written as in the message, and long ones are truncated.
func (c *HL7Completion) ShowHL7(result any) (any, error) {
	message := c.WithSetIDs(result)
	written := &notation{header: headerOf(message)}
	before, after := occurrencesOf(value.Or(hl7map.Origin(result), message)), occurrencesOf(message)
	changes := written.changes(before, after)
	lines := written.lines(message)
	for i, line := range lines {
		lines[i] = truncated(line, maxValue)
	}
	title := value.Trim(written.field(written.header.Get("9")) + " " + written.field(written.header.Get("10")))
	dropped := slices.DeleteFunc(before.names, func(name string) bool { return after.byName[name] != nil })
	text := strings.TrimRightFunc(strings.Join(lines, "\n"), value.IsSpace)
	return value.Of("title", truncated(title, maxValue), "changes", changes, "dropped", dropped, "text", truncated(text, maxText)), written.err
}
