package notation

import (
	"encoding/json"
	"iter"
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
	for i, edit := range c.Edits {
		if !slices.ContainsFunc(c.Edits[i:], func(e Edit) bool { return e.Part.Position != 0 }) || edit.Before+edit.After != "" {
			text = strings.TrimSpace(text) // positions count in the untrimmed text
		}
		text = edit.Part.of(text)
		if edit.Old != "" {
			text = strings.ReplaceAll(text, edit.Old, edit.New)
		}
		text = edit.Before + text + edit.After
	}
	return strings.TrimSpace(text)
}

// Position locates a record. Several records of a document can be on one line.
type Position struct {
	Record int `json:"-"`
	Line   int `json:"line"`
}

// Example is a value of a column.
type Example struct {
	Position
	Value string `json:"value"`
}

// Conflict is a column that has another notation than the configured one.
type Conflict struct {
	Column
	Examples []Example `json:"examples"`          // they are not valid in the configured notation
	Misread  *Example  `json:"misread,omitempty"` // it is valid in both; it can be from another column
	// ByDelimiter means that the table's delimiter contradicts the notation, instead of Examples.
	ByDelimiter bool `json:"byDelimiter,omitempty"`
}

const (
	// proof is the number of records that prove another notation if nothing would be misread. One may be a typing error.
	proof = 2
	// lead is the majority of confirming values after which a column is no longer examined. A single one may be a
	// typing error in an input that has the other notation.
	lead = 10
	// plainValues is the number of values after which a column in [Plain] notation without a contradiction is no longer
	// examined. That is the default, so its integers must not cause a second pass through every document.
	plainValues = 1000
)

type columnState struct {
	Conflict
	classify    Classifier
	values      int
	confirming  int      // values that are valid only in the configured notation
	opposing    int      // records with a value that is valid only in the other reading
	lastOpposed Position // of those
	isTyped     bool     // the sender has parsed this column, so invalid text rejects only its record
}

func (s *columnState) isSettled() bool {
	isDefault := s.Read == Plain || s.Read == Unknown && s.Misread == nil
	return s.confirming >= s.opposing+lead || isDefault && s.opposing == 0 && s.values >= plainValues
}

// Check collects the evidence of one input.
type Check struct {
	CommaSeparated bool // the table's delimiter suggests a decimal point
	DelimiterIsSet bool // it is intended, so it does not contradict a decimal comma

	columns []columnState
	open    int // columns that are not settled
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

// Unsettled yields the columns that are still examined, and whether further numbers without a notation cannot matter.
func (c *Check) Unsettled() iter.Seq2[*Column, bool] {
	return func(yield func(*Column, bool) bool) {
		for i := range c.columns {
			if column := &c.columns[i]; !column.isSettled() && !yield(&column.Column, column.isTyped) {
				return
			}
		}
	}
}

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
		if column.isSettled() {
			continue
		}
		record.Visit(column.Path, func(value any) { column.add(at, value) })
		if column.isSettled() {
			c.open--
		}
	}
}

func (s *columnState) add(at Position, value any) {
	s.values++
	switch v := value.(type) {
	case json.Number:
		// A number says nothing about the notation of text.
		s.isTyped = s.isTyped || s.Read == Plain || IsDecimalMark(s.Read) && strings.Contains(v.String(), ".")
	case string:
		s.addText(at, v)
	}
}

func isDigit(r rune) bool { return r >= '0' && r <= '9' }

func (s *columnState) addText(at Position, text string) {
	if !strings.ContainsFunc(text, isDigit) { // an edit can turn a placeholder into a value that the file lacks
		return
	}
	edited, text := s.edited(text), strings.TrimSpace(text)
	switch s.classify(edited) {
	case Configured:
		s.confirming++
	case Ambiguous:
		if s.Misread == nil {
			s.Misread = &Example{Position: at, Value: strings.Clone(text)}
		}
	case Other:
		if s.opposing == 0 || s.lastOpposed != at {
			s.opposing, s.lastOpposed = s.opposing+1, at
		}
		s.cite(at, text)
	case Respelled:
		s.cite(at, text)
	case None:
	}
}

// cite retains the first invalid values. Several of one record are one mistake.
func (s *columnState) cite(at Position, text string) {
	isRepeated := len(s.Examples) > 0 && s.Examples[0].Position == at
	if len(s.Examples) < proof && !isRepeated {
		s.Examples = append(s.Examples, Example{Position: at, Value: strings.Clone(text)})
	}
}

// Conflicts returns the columns for which the input must fail. In those, more values contradict the configured
// notation than confirm it, and another one would be misread; or none confirms it, and two records are invalid.
func (c *Check) Conflicts() []Conflict {
	var conflicts []Conflict
	for _, column := range c.columns {
		isOutvoted := column.opposing > column.confirming
		switch {
		case column.Read == Unknown:
			continue
		case !isOutvoted:
			column.Misread = nil
		case column.Misread == nil:
			column.Misread = c.misreadElsewhere(column.Read)
		}
		if column.Misread != nil || column.confirming == 0 && !column.isTyped && len(column.Examples) == proof {
			conflicts = append(conflicts, column.Conflict)
		}
	}
	if conflicts == nil && c.CommaSeparated && !c.DelimiterIsSet {
		return c.delimiterConflicts()
	}
	return conflicts
}

// ConfirmsPoint reports whether the columns in [Unknown] notation have a decimal point. Each that may have an ambiguous
// value must confirm it. In a comma-separated table, one column confirms it for those without a contradiction.
func (c *Check) ConfirmsPoint() (confirmed bool) {
	for _, column := range c.columns {
		switch {
		case column.Read != Unknown:
		case column.confirming > column.opposing:
			confirmed = true
		case column.opposing > 0, !c.CommaSeparated && (column.Misread != nil || column.isSettled()):
			return false
		}
	}
	return confirmed
}

// delimiterConflicts returns the first column with an ambiguous value, unless the input confirms the decimal comma.
func (c *Check) delimiterConflicts() []Conflict {
	misread := c.misreadElsewhere("comma")
	for _, column := range c.columns {
		if misread != nil && column.Misread == misread {
			return []Conflict{{Column: column.Column, Examples: []Example{}, Misread: misread, ByDelimiter: true}}
		}
	}
	return nil
}

// misreadElsewhere returns an ambiguous value of any column with a notation, unless the input confirms that notation.
func (c *Check) misreadElsewhere(read string) (misread *Example) {
	for _, column := range c.columns {
		switch {
		case column.Read != read:
		case column.confirming > column.opposing:
			return nil
		case misread == nil:
			misread = column.Misread
		}
	}
	return misread
}
