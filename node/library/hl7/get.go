package hl7

import (
	"regexp"
	"strconv"

	"signalbox.internal/node/library/fault"
)

var pathSyntax = regexp.MustCompile(`^([A-Z][A-Z0-9]{2})(?:\[([1-9]\d{0,6})\])?-([1-9]\d{0,3})(?:\[([1-9]\d{0,6})\])?(?:\.([1-9]\d{0,6})(?:\.([1-9]\d{0,6}))?)?$`)

// Get returns the text at a path of the form SEGMENT[occurrence]-field[repetition].component.subcomponent,
// such as "PID-5.1" or "OBX[2]-5". Numbers start at 1, which is also the default of each optional
// part. A value that is missing or [Null] is "". Formatting sequences remain in the text.
func (m Message) Get(path string) (string, error) {
	index, at, err := m.locate(path)
	if index < 0 {
		return "", err
	}
	repetition := item[Repeat](m.Segments[index].Fields[at[0]], max(at[1], 1))
	return m.textOf(item[[]any](item[[]any](repetition, max(at[2], 1)), max(at[3], 1)), path)
}

// locate returns the index of a path's segment, or -1, and the numbers of its field, repetition,
// component and subcomponent, which are 0 if they are omitted.
func (m Message) locate(path string) (index int, at [4]int, err error) {
	parts := pathSyntax.FindStringSubmatch(path)
	if parts == nil {
		return -1, at, fault.New(codePath, "%s is not a path such as PID-5.1, PID-3[2].1 or OBX[2]-5", fault.Quote(path))
	}
	for i := range at {
		at[i], _ = strconv.Atoi(parts[3+i])
	}
	occurrence, _ := strconv.Atoi(parts[2])
	for i, s := range m.Segments {
		if s.Name != parts[1] {
			continue
		}
		if occurrence--; occurrence <= 0 {
			return i, at, nil
		}
	}
	return -1, at, nil
}

// item returns the nth item of a list. Any other value counts as a list of one.
func item[L ~[]any](value any, n int) any {
	list, ok := value.(L)
	switch {
	case ok && n <= len(list):
		return list[n-1]
	case !ok && n == 1:
		return value
	}
	return nil
}

func (m Message) textOf(value any, path string) (string, error) {
	escaped, ok := value.(Escaped)
	if !ok {
		text, err := plainText(value)
		if err != nil {
			return "", fault.New(codeValue, "%s %v", path, err)
		}
		return text, nil
	}
	d, err := m.delimiters()
	if escaped == Null || err != nil {
		return "", err
	}
	text, _, err := d.unescape(string(escaped), charsetLabel(m.headerText(18), ""))
	return text, err
}

// headerText returns the first text of a field of MSH, unless it is an [Escaped].
func (m Message) headerText(number int) string {
	text, _ := plainText(item[[]any](item[[]any](item[Repeat](m.header()[number], 1), 1), 1))
	return text
}
