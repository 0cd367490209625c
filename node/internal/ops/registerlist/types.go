package registerlist

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/wire/deviceapi"
)

var (
	// sizedString matches string[6], STRING(20), char[16] and STR32.
	sizedString = regexp.MustCompile(`(?i)^(?:string|str|ascii|text|char) ?[\[(_]? ?(\d{1,4}) ?[\])]?$`)
	// ownString is the notation of a channel's registers, which counts registers.
	ownString = regexp.MustCompile(`(?i)^string\[\d+\]$`)
	arrayType = regexp.MustCompile(`^(.+?) ?\[(\d{1,4})\]$`)
	// widthType also matches types that have no synonym, such as s8.
	widthType = regexp.MustCompile(`^([us]?int|[usif]|float|(un)?signed)(8|16|32|64)$`)
	bitType   = regexp.MustCompile(`^bit\d\d?$`)
)

// splitType returns a type without its count, and the count or "".
func splitType(text string) (kind, count string) {
	if m := sizedString.FindStringSubmatch(text); m != nil {
		return "string", m[1]
	}
	if m := arrayType.FindStringSubmatch(text); m != nil {
		return m[1], m[2]
	}
	return text, ""
}

// countTypes returns how many cells of each column are types.
func countTypes(rows []row, columns int) []int {
	words, counts := strings.Fields(strings.Join(vocabulary["type"], " ")), make([]int, columns)
	for _, r := range rows {
		for i, cell := range r.cells[:min(len(r.cells), columns)] {
			kind, _ := splitType(cell.Text)
			if word := simplify(kind); slices.Contains(words, word) || widthType.MatchString(word) {
				counts[i]++
			}
		}
	}
	return counts
}

// typeColumn returns the column of the types, given those with a suitable heading. Without one, it is -1, and
// certain is false if the user must choose. Cells outweigh headings: "Size" can hold types, and "Type" access rights.
func typeColumn(rows []row, columns int, byHeading []int) (column int, certain bool) {
	counts := countTypes(rows, columns)
	if len(byHeading) == 1 && counts[byHeading[0]] > 0 {
		return byHeading[0], true
	}
	var byCells []int
	for i, n := range counts {
		if n > 0 && 20*n >= len(rows) { // not a description that happens to be "Text"
			byCells = append(byCells, i)
		}
	}
	switch {
	case len(byCells) == 1 && 2*counts[byCells[0]] > len(rows):
		return byCells[0], true
	case len(byCells) == 0 && len(byHeading) == 1:
		return byHeading[0], true
	}
	return -1, len(byCells)+len(byHeading) == 0
}

// format returns TYPE[:ORDER], and the length of a string or list.
func (p *parser) format(r row) (string, error) {
	if bit := p.cell(r, "bit").Text; bit != "" {
		if !bitType.MatchString("bit" + bit) {
			return "", fmt.Errorf("the bit must be from 0 to 15, got %.40q", bit)
		}
		return "bit" + bit, nil
	}
	written, count := splitType(p.cell(r, "type").Text)
	kind, err := p.translate("type", written)
	if err != nil {
		return "", err
	}
	format := kind
	if p.cell(r, "order").Text != "" {
		order, err := p.term(r, "order")
		if err != nil {
			return "", err
		}
		format += ":" + order
	}
	length := p.cell(r, "length").Text
	if kind == "string" {
		length, err = p.stringLength(r, count)
		return format + "[" + length + "]", err
	}
	values, _ := strconv.Atoi(cmp.Or(count, "1")) //nolint:errcheck // it has at most four digits
	words := strconv.Itoa(values * map[string]int{"16": 1, "32": 2, "64": 4}[kind[len(kind)-2:]])
	if count != "" {
		format += "[" + count + "]"
	}
	if length != "" && length != words {
		return "", fmt.Errorf("the length of %s in registers is %s, but the row says %.40q; correct the type, or do not use that column", kind, words, length)
	}
	return format, nil
}

// stringLength returns the number of a string's registers. count is the number in its type, if any.
func (p *parser) stringLength(r row, count string) (string, error) {
	length := p.cell(r, "length").Text
	n, _ := strconv.Atoi(cmp.Or(count, "0")) //nolint:errcheck // it has at most four digits
	halved := strconv.Itoa((n + 1) / 2)
	switch {
	case count == "" && length == "":
		return "", errors.New("a string needs its number of registers, in its type as in string[8] or in a column named Length")
	case count == "" || length == count || length == halved:
		return length, nil
	case length != "":
		return "", fmt.Errorf("the string's type has the length %s, but the row says %.40q; correct one of them, or do not use that column", count, length)
	}
	o := deviceapi.RegisterOption{Name: "strings", Example: p.maybeCharacters, Choices: []string{"registers", "characters"}}
	if o.Example == "" {
		o.Example, o.Value = p.cell(r, "type").Text, "registers"
	}
	if p.option(o) == "characters" {
		return halved, nil
	}
	return count, nil
}
