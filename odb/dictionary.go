package odb

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"strings"

	"signalbox.internal/odb/message"
)

// DictionarySpec translates the codes of one system into those of another.
type DictionarySpec struct {
	Table       string `json:"table" title:"Table" help:"CSV data. The first line names the systems, and each following line lists their codes for one item. An empty field means that the system has no code for it. If a code appears more than once, the first line that also has a code for the target system is used." required:"true" multiline:"true" example:"erp,shop" class:"portable"`
	IgnoreCase  bool   `json:"ignore_case" title:"Ignore case" help:"Match codes case-insensitively." class:"portable"`
	Description string `json:"description" title:"Description" help:"Free-form notes." multiline:"true" class:"portable"`

	bindings
}

// MaxDictionary is the longest table of a dictionary, in bytes.
const MaxDictionary = 1 << 20

// Validate reads the table.
func (s *DictionarySpec) Validate() Faults {
	var f Faults
	if _, _, err := s.Rows(); err != nil {
		f.Report("/table", message.Of(err))
	}
	return f
}

// Rows returns the names of the systems, and the codes that they have for each thing, in
// the order of the names. White space around names and codes does not belong to them.
func (s *DictionarySpec) Rows() (systems []string, rows [][]string, err error) {
	if len(s.Table) > MaxDictionary {
		return nil, nil, fmt.Errorf("is too large: %d bytes, the limit is %d (1 MiB); use a database for larger mappings", len(s.Table), MaxDictionary)
	}
	if text := strings.TrimSpace(s.Table); strings.Contains(text, "\r") && !strings.Contains(text, "\n") {
		if systems, rows, err = tableRows(strings.ReplaceAll(s.Table, "\r", "\n")); err == nil {
			return systems, rows, nil
		} // otherwise it is one line, as earlier releases read it
	}
	return tableRows(s.Table)
}

func tableRows(table string) (systems []string, rows [][]string, err error) {
	r := csv.NewReader(strings.NewReader(table))
	r.Comma = tableSeparator(table)
	r.TrimLeadingSpace = r.Comma != '\t'
	r.FieldsPerRecord = -1
	for {
		row, err := r.Read()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, nil, tableError(err)
		}
		if trimRow(row) == 0 {
			continue
		}
		if systems == nil {
			systems = row
			if err := checkSystems(systems); err != nil {
				return nil, nil, err
			}
			continue
		}
		if len(row) != len(systems) {
			line, _ := r.FieldPos(0)
			return nil, nil, fmt.Errorf("has %d codes on line %d, but the first line names %d systems; separate codes with %q and put double quotes around codes that contain it", len(row), line, len(systems), r.Comma)
		}
		rows = append(rows, row)
	}
	if systems == nil {
		return nil, nil, errors.New("is empty; the first line must name the systems, such as erp,shop")
	}
	return systems, rows, nil
}

// tableSeparator is what most often stands in the first line of those that separate columns.
func tableSeparator(table string) rune {
	first, _, _ := strings.Cut(strings.TrimLeft(table, "\r\n"), "\n")
	best := ','
	for _, r := range ";\t|" {
		if strings.Count(first, string(r)) > strings.Count(first, string(best)) {
			best = r
		}
	}
	return best
}

// trimRow takes the white space around codes away and returns how many are not empty.
func trimRow(row []string) (filled int) {
	for i, code := range row {
		if row[i] = strings.TrimSpace(code); row[i] != "" {
			filled++
		}
	}
	return filled
}

func checkSystems(systems []string) error {
	if len(systems) < 2 {
		return fmt.Errorf("names only the system %q on its first line; at least two are required, such as erp,shop", systems[0])
	}
	seen := map[string]bool{}
	for i, name := range systems {
		if name == "" {
			return fmt.Errorf("has no system name in column %d of its first line", i+1)
		}
		if seen[name] {
			return fmt.Errorf("names the system %q twice on its first line", name)
		}
		seen[name] = true
	}
	return nil
}

// tableError says where a table cannot be read.
func tableError(err error) error {
	if p, ok := errors.AsType[*csv.ParseError](err); ok {
		return fmt.Errorf("cannot be parsed at line %d, column %d: %w", p.Line, p.Column, p.Err)
	}
	return err
}
