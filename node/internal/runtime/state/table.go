package state

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/library"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/odb"
)

// ReadTable reads the table of a dictionary from a file as people save it, CSV or a JSON list
// of objects, and returns it as a definition has it, with what is odd about it. charset is
// that of CSV; empty: as the file says, else UTF-8.
func (s *dictionaries) ReadTable(file []byte, charset string) (table string, notes []string, err error) {
	var rows []any
	if text := bytes.TrimSpace(bytes.TrimPrefix(file, []byte("\ufeff"))); bytes.HasPrefix(text, []byte("[")) {
		rows, err = jsonRows(text)
	} else {
		rows, err = library.ParseCSV(file, library.CSVOptions{Charset: charset, Trim: true})
		if f, is := errors.AsType[*library.Error](err); is && strings.HasPrefix(f.Code, "csv.") {
			err = fmt.Errorf("%w; the first line must name the systems", err)
		}
	}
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

func jsonRows(text []byte) ([]any, error) {
	value, err := ordered.Decode(text)
	if err != nil {
		return nil, err
	}
	rows, _ := value.([]any) // it begins as a list
	for i, row := range rows {
		if _, is := row.(*ordered.Object); !is {
			return nil, fmt.Errorf(`entry %d must be an object such as {"erp": "PL", "shop": "Poland"}`, i+1)
		}
	}
	return rows, nil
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

// mostNotes is how many oddities are told of a table.
const mostNotes = 5

// ambiguous tells of codes that stand for several others: the first line counts.
func ambiguous(systems []string, rows [][]string) []string {
	var notes []string
	n := 0
	for from := range systems {
		for to := range systems {
			first := map[string]int{}
			for line, row := range rows {
				if from == to || row[from] == "" || row[to] == "" {
					continue
				}
				before, there := first[row[from]]
				if !there {
					first[row[from]] = line
					continue
				}
				if rows[before][to] == row[to] {
					continue
				}
				if n++; n <= mostNotes {
					notes = append(notes, fmt.Sprintf("%q in %s maps to both %q and %q in %s; the first is used", row[from], systems[from], rows[before][to], row[to], systems[to]))
				}
			}
		}
	}
	if n > mostNotes {
		notes = append(notes, fmt.Sprintf("%d more codes are ambiguous", n-mostNotes))
	}
	return notes
}

// Translate tells administrators what services get; see admin.Dictionaries.
func (s *dictionaries) Translate(name, from, to, code string) (api.Translated, error) {
	d, err := s.dictionary(name)
	if err != nil {
		return api.Translated{}, odb.Errorf(odb.NotFound, "translate with dictionary", name, "not found on this node")
	}
	found, there, err := d.translate(from, to, code)
	if err != nil {
		return api.Translated{}, problem(err)
	}
	if !there {
		return api.Translated{}, odb.Errorf(odb.NotFound, "translate with dictionary", name, "%s has no code for %q in %s", to, code, from)
	}
	return api.Translated{Code: found}, nil
}

// WriteTable writes a table as CSV or, for "json", as a list of objects.
func (s *dictionaries) WriteTable(spec *odb.DictionarySpec, format string) ([]byte, error) {
	systems, rows, err := spec.Rows()
	if err != nil {
		return nil, unreadable(fmt.Errorf("the table %w", err))
	}
	var b bytes.Buffer
	if format != "json" {
		w := csv.NewWriter(&b)
		err := w.WriteAll(slices.Concat([][]string{systems}, rows))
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
