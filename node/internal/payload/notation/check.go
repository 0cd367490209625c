package notation

import (
	"encoding/json"
	"slices"
	"strings"
)

// Column is a field of the records that is read as a number or date.
type Column struct {
	Path []string `json:"path"` // the names that lead to it; a list stands for each of its elements
	Read string   `json:"read"` // see [ClassifierOf]

	Edits []Edit `json:"edits,omitempty"` // applied in turn before a text is read
}

// Edit selects Part, replaces each occurrence of Old unless that is empty, and then adds Before and After.
type Edit struct {
	Part   Part   `json:"part,omitzero"`
	Old    string `json:"old,omitempty"`
	New    string `json:"new,omitempty"`
	Before string `json:"before,omitempty"`
	After  string `json:"after,omitempty"`
}

// Parts returns the selections among the edits. Without any, the whole field is read.
func (c Column) Parts() (parts []Part) {
	for _, edit := range c.Edits {
		if edit.Part != (Part{}) {
			parts = append(parts, edit.Part)
		}
	}
	return parts
}

// edited returns a text as it is read.
func (c Column) edited(text string) string {
	for _, edit := range c.Edits {
		text = edit.Part.of(text)
		if edit.Old != "" {
			text = strings.ReplaceAll(text, edit.Old, edit.New)
		}
		text = strings.TrimSpace(edit.Before + text + edit.After)
	}
	return text
}

// Position locates a record. Several records of a document can be on one line.
type Position struct {
	Record int `json:"-"`
	Line   int `json:"line"`
}

// Example is a value that proves another notation.
type Example struct {
	Position
	Value string `json:"value"`
}

// Conflict is a column that has another notation than the configured one.
type Conflict struct {
	Column
	Examples []Example `json:"examples"`
}

// proof is the number of values that prove another notation. A single one may be a typing error.
const proof = 2

type columnState struct {
	Conflict
	classify  Classifier
	confirmed bool // a value is valid only in the configured notation
	ambiguous bool // a value would be misread in another notation
}

// Check collects the evidence of one file.
type Check struct {
	columns []columnState
	open    int // columns that are not confirmed
}

// NewCheck returns a check of those columns whose notation can be mistaken.
func NewCheck(columns []Column) *Check {
	c := &Check{}
	for _, column := range columns {
		state := columnState{Conflict: Conflict{Column: column}, classify: ClassifierOf(column.Read)}
		if state.classify != nil {
			c.columns = append(c.columns, state)
		}
	}
	c.open = len(c.columns)
	return c
}

// Done reports whether every column has shown its configured notation, so that no further record matters.
func (c *Check) Done() bool { return c.open == 0 }

// Record provides the values of one record.
type Record interface {
	// Visit passes each value at a path to a function: a string for text, and a [json.Number] for a number that the
	// format stores without a notation.
	Visit(path []string, visit func(value any))
}

// Add examines a record.
func (c *Check) Add(at Position, record Record) {
	for i := range c.columns {
		column := &c.columns[i]
		if column.confirmed {
			continue
		}
		record.Visit(column.Path, func(value any) { column.add(at, value) })
		if column.confirmed {
			c.open--
		}
	}
}

func (s *columnState) add(at Position, value any) {
	switch v := value.(type) {
	case json.Number:
		// The sender has parsed this column, so its text cells are exceptions.
		s.confirmed = s.confirmed || IsDecimalMark(s.Read) && strings.Contains(v.String(), ".")
	case string:
		s.addText(at, strings.TrimSpace(v))
	}
}

func (s *columnState) addText(at Position, text string) {
	if !strings.ContainsAny(text, "0123456789") { // an edit can turn a placeholder into a value that the file lacks
		return
	}
	switch s.classify(s.edited(text)) {
	case Configured:
		s.confirmed = true
	case Ambiguous:
		s.ambiguous = true
	case Other:
		// Several values of one record are one mistake.
		isRepeated := len(s.Examples) > 0 && s.Examples[0].Position == at
		if len(s.Examples) < proof && !isRepeated {
			s.Examples = append(s.Examples, Example{Position: at, Value: strings.Clone(text)})
		}
	case None:
	}
}

// Conflicts returns the columns in which no value proves the configured notation, and at least two prove another
// one. In a short file, the two may be in different columns.
func (c *Check) Conflicts() []Conflict {
	var conflicts []Conflict
	for _, column := range c.columns {
		if !column.confirmed && len(column.Examples) == proof {
			conflicts = append(conflicts, column.Conflict)
		}
	}
	if conflicts != nil {
		return conflicts
	}
	return c.jointConflicts()
}

// jointConflicts combines the single examples of columns whose notation appears nowhere in the file. They count if
// they are in different records, and if a value would otherwise be misread.
func (c *Check) jointConflicts() []Conflict {
	var conflicts []Conflict
	positions := map[Position]bool{}
	misread := false
	for _, column := range c.columns {
		confirms := func(other columnState) bool { return other.confirmed && other.Read == column.Read }
		if len(column.Examples) == 0 || slices.ContainsFunc(c.columns, confirms) {
			continue
		}
		conflicts = append(conflicts, column.Conflict)
		positions[column.Examples[0].Position] = true
		misread = misread || column.ambiguous
	}
	if len(positions) < proof || !misread {
		return nil
	}
	return conflicts
}
