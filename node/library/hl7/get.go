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
	parts := pathSyntax.FindStringSubmatch(path)
	if parts == nil {
		return "", fault.New(codePath, "%s is not a path such as PID-5.1, PID-3[2].1 or OBX[2]-5", fault.Quote(path))
	}
	number := func(i int) int {
		n, _ := strconv.Atoi(parts[i]) // 0 if it is omitted
		return max(n, 1)
	}
	occurrence := number(2)
	for _, s := range m.Segments {
		if s.Name != parts[1] {
			continue
		}
		if occurrence--; occurrence == 0 {
			return m.textOf(item[[]any](item[[]any](item[Repeat](s.Fields[number(3)], number(4)), number(5)), number(6)), path)
		}
	}
	return "", nil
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
