package state

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/library/formula"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/wire/stateapi"
	"signalbox.internal/odb"
)

// ReadTable converts a CSV file or a JSON array of objects to the table of a definition. The notes
// describe ambiguous codes.
func (s *dictionaries) ReadTable(in stateapi.ImportDictionary) (table string, notes []string, err error) {
	rows, err := fileRows(in)
	if err != nil {
		return "", nil, unreadable(err)
	}
	if len(rows) == 0 {
		return "", nil, unreadable(errors.New("the table has no codes; the first line names the systems, and each following line lists equivalent codes"))
	}
	systems := systemsOf(rows)
	var b strings.Builder
	w := csv.NewWriter(&b)
	err = w.Write(systems)
	for i, row := range rows {
		codes, cerr := codesOf(row, systems)
		if cerr != nil {
			return "", nil, unreadable(fmt.Errorf("entry %d: %w", i+1, cerr))
		}
		if err == nil && strings.Join(codes, "") != "" {
			err = w.Write(codes)
		}
	}
	w.Flush()
	if err != nil {
		return "", nil, err // a strings.Builder takes all
	}
	systems, lines, err := (&odb.DictionarySpec{Table: b.String()}).Rows()
	if err != nil {
		return "", nil, unreadable(fmt.Errorf("the table %w", err))
	}
	return b.String(), ambiguous(systems, lines), nil
}

func unreadable(err error) error {
	return &odb.Error{Op: "read", Key: "table", Kind: odb.Invalid, Err: err}
}

// systemsOf returns the names of the columns in the order in which they first come.
func systemsOf(rows []any) []string {
	systems := []string{}
	seen := map[string]bool{}
	for _, row := range rows {
		object, _ := row.(*ordered.Object)
		for name := range object.All() {
			if !seen[name] {
				seen[name] = true
				systems = append(systems, name)
			}
		}
	}
	return systems
}

// codesOf returns the codes of an entry. Numbers keep all their digits.
func codesOf(row any, systems []string) ([]string, error) {
	object, _ := row.(*ordered.Object)
	codes := make([]string, len(systems))
	for i, system := range systems {
		value, _ := object.Get(system)
		switch v := value.(type) {
		case nil:
		case string:
			codes[i] = strings.TrimSpace(v)
		case json.Number:
			codes[i] = v.String()
		default:
			return nil, fmt.Errorf("the code for %s is %v; expected a string or a number", system, v)
		}
	}
	return codes, nil
}

// maxNotes is the number of systems whose ambiguous codes are described.
const maxNotes = 5

// ambiguous returns one note for each system that has codes with several translations.
func ambiguous(systems []string, rows [][]string) []string {
	var notes []string
	for from := range systems {
		if note := ambiguousIn(from, systems, rows); note != "" {
			notes = append(notes, note)
		}
	}
	if len(notes) > maxNotes {
		notes = append(notes[:maxNotes], fmt.Sprintf("other systems with ambiguous codes: %d", len(notes)-maxNotes))
	}
	return notes
}

// ambiguousIn describes the first ambiguous code of a system and counts the others.
func ambiguousIn(from int, systems []string, rows [][]string) string {
	lines := map[string][][]string{}
	for _, row := range rows {
		if row[from] != "" {
			lines[row[from]] = append(lines[row[from]], row)
		}
	}
	note, count := "", 0
	for _, row := range rows {
		to, first, second := conflict(lines[row[from]])
		if delete(lines, row[from]); to < 0 {
			continue
		}
		if count++; count == 1 {
			note = fmt.Sprintf("%q in %s maps to both %q and %q in %s; the first is used", row[from], systems[from], first, second, systems[to])
		}
	}
	if count > 1 {
		note += fmt.Sprintf(" (%d codes in %s are ambiguous)", count, systems[from])
	}
	return note
}

// conflict finds a column in which the rows have two different codes; -1 if there is none.
func conflict(rows [][]string) (column int, first, second string) {
	if len(rows) < 2 {
		return -1, "", ""
	}
	for column = range rows[0] {
		first = ""
		for _, row := range rows {
			if first = cmp.Or(first, row[column]); row[column] != "" && row[column] != first {
				return column, first, row[column]
			}
		}
	}
	return -1, "", ""
}

// Translate tells administrators what services get.
func (s *dictionaries) Translate(name, from, to, code string) (stateapi.Translated, error) {
	d, err := s.dictionary(name)
	if err != nil {
		return stateapi.Translated{}, odb.Errorf(odb.NotFound, "translate with dictionary", name, "not found on this node")
	}
	found, there, err := d.translate(from, to, code)
	if err != nil {
		return stateapi.Translated{}, problem(err)
	}
	if !there {
		return stateapi.Translated{}, odb.Errorf(odb.NotFound, "translate with dictionary", name, "%s has no code for %q in %s", to, code, from)
	}
	return stateapi.Translated{Code: found}, nil
}

// WriteTable writes a table as CSV or, for "json", as a list of objects. Unless raw is set, CSV
// fields that look like formulas are marked as text.
func (s *dictionaries) WriteTable(spec *odb.DictionarySpec, format string, raw bool) ([]byte, error) {
	systems, rows, err := spec.Rows()
	if err != nil {
		return nil, unreadable(fmt.Errorf("the table %w", err))
	}
	var b bytes.Buffer
	if format != "json" {
		rows = slices.Concat([][]string{systems}, rows)
		for _, row := range rows {
			for i := 0; i < len(row) && !raw; i++ {
				row[i] = formula.Escape(row[i])
			}
		}
		err := csv.NewWriter(&b).WriteAll(rows)
		return b.Bytes(), err
	}
	b.WriteString("[")
	object := ordered.Like(systems)
	for i, row := range rows {
		values := make([]any, len(row))
		for j, code := range row {
			values[j] = code
		}
		text, err := ordered.Append(nil, object(values), 0)
		if err != nil {
			return nil, err
		}
		b.WriteString(map[bool]string{true: "\n  ", false: ",\n  "}[i == 0])
		b.Write(text)
	}
	b.WriteString("\n]\n")
	return b.Bytes(), nil
}
