package hl7map

import (
	"strconv"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// place is a path such as OBX[2]-5[1].3.1. Omitted numbers are 0.
type place struct {
	name       string
	occurrence int
	field      string // its number
	parts      parts
}

// parts has the numbers of a repetition, a component and a subcomponent. The index is the level.
type parts [3]int

// The levels of a field.
const (
	repetition = iota
	component
	subcomponent
)

// placeOf reads as much of a path as it can, and reports whether it is valid. It accepts the same paths as package hl7.
func placeOf(path string) (p place, ok bool) {
	p.name = path[:min(len(path), 3)]
	rest := path[len(p.name):]
	p.occurrence, rest = cutNumber(rest, "[", "]")
	field, after := cutNumber(rest, "-", "")
	if field == 0 || field > 9999 {
		return p, false
	}
	p.field = rest[1 : len(rest)-len(after)]
	p.parts[repetition], rest = cutNumber(after, "[", "]")
	p.parts[component], rest = cutNumber(rest, ".", "")
	p.parts[subcomponent], rest = cutNumber(rest, ".", "")
	return p, rest == "" && isSegmentName(p.name)
}

// cutNumber reads a number from 1 between two marks. Without one, it returns 0 and the whole text.
func cutNumber(text, before, after string) (number int, rest string) {
	const maxDigits = 7
	digits, ok := strings.CutPrefix(text, before)
	if !ok || strings.HasPrefix(digits, "0") {
		return 0, text
	}
	end := 0
	for ; end < len(digits) && end < maxDigits && digits[end]-'0' <= 9; end++ {
		number = number*10 + int(digits[end]-'0')
	}
	if rest, ok = strings.CutPrefix(digits[end:], after); !ok || number == 0 {
		return 0, text
	}
	return number, rest
}

func isSegmentName(name string) bool {
	isLetter := func(b byte) bool { return b >= 'A' && b <= 'Z' }
	return len(name) == 3 && isLetter(name[0]) && (isLetter(name[1]) || name[1]-'0' <= 9) && (isLetter(name[2]) || name[2]-'0' <= 9)
}

// withoutOccurrence returns the path that a place was read from, without the occurrence of its segment.
func (p *place) withoutOccurrence(path string) string {
	return strings.Replace(path, p.name+"["+strconv.Itoa(p.occurrence)+"]", p.name, 1)
}

// listOf returns the repetitions, components or subcomponents of a value, unless it is a single one.
func listOf(v any, level int) ([]any, bool) {
	if level == repetition {
		v = value.Get(v, "repeat")
	}
	list, ok := v.([]any)
	return list, ok
}

// partOf returns the part of a value with a number from 1, or nil.
func partOf(v any, level, number int) any {
	list, isList := listOf(v, level)
	switch {
	case isList && number <= len(list):
		return list[number-1]
	case !isList && number == 1:
		return v
	}
	return nil
}

// of returns the part of a field that the numbers select.
func (numbers parts) of(field any) any {
	if numbers[repetition]+numbers[component] > 0 {
		field = partOf(field, repetition, max(numbers[repetition], 1))
	}
	for level := component; level <= subcomponent && numbers[level] > 0; level++ {
		field = partOf(field, level, numbers[level])
	}
	return field
}
