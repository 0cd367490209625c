// Package table writes results to a table of a SQL database. [New] returns its [pipeline.Writer].
package table

import (
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// The values of [Options.Mode].
const (
	Insert  = "insert"
	Upsert  = "upsert"
	Update  = "update"
	Replace = "replace" // a result is {key, rows}
	Mirror  = "mirror"
)

// Options are the settings of a table target.
type Options struct {
	pipeline.TableName
	// Notations has, by column, the notation of unconverted text that a database would misread.
	Notations map[string]Notation     `json:"notations,omitzero"`
	Mode      string                  `json:"mode"`
	Mirror    *pipeline.MirrorOptions `json:"mirror,omitzero"` // required in the mode mirror
	Key       []string                `json:"key,omitzero"`
	Create    bool                    `json:"create,omitzero"`
	Columns   []Column                `json:"columns"`

	Scope *Scope `json:"-"` // optional in the mode mirror
}

// Notation is how a source writes numbers and dates.
type Notation struct {
	Comma    bool `json:"comma,omitzero"`
	DayFirst bool `json:"dayFirst,omitzero"`
}

// Column is a mapped column. Its name is unique in its table.
type Column struct {
	Name     string `json:"name"`
	Cast     string `json:"cast,omitzero"`     // SQL in which ? is the value
	Retain   bool   `json:"retain,omitzero"`   // null leaves the stored value unchanged
	Optional bool   `json:"optional,omitzero"` // an absent value leaves the stored one unchanged, and null erases it
	// Assumed is the type for which its values are converted. A run fails if the actual type could change them.
	Assumed string `json:"assumed,omitzero"`
	// Clock means that the value is the time of the node's clock, whose precision the column may reduce.
	Clock bool `json:"clock,omitzero"`
	// Declared and Required are the type and the NOT NULL constraint in a new table.
	Declared string `json:"declared,omitzero"`
	Required bool   `json:"required,omitzero"`
	// Add means that a run adds the column to an existing table that lacks it. It needs [Options.Create].
	Add bool `json:"add,omitzero"`
}

func (o *Options) upserts() bool { return o.Mode == Upsert || o.Mode == Mirror }

func (o *Options) isKey(c Column) bool { return slices.Contains(o.Key, c.Name) }

// omission returns the value with which a row leaves the column unchanged, or gives it its default.
func (c Column) omission() any {
	if c.Retain {
		return value.Null
	}
	return nil
}

// where returns the columns for which a test holds.
func where(columns []Column, test func(Column) bool) (selected []Column) {
	for _, c := range columns {
		if test(c) {
			selected = append(selected, c)
		}
	}
	return selected
}

// each returns a text for each column.
func each(columns []Column, textOf func(Column) string) []string {
	texts := make([]string, len(columns))
	for i, c := range columns {
		texts[i] = textOf(c)
	}
	return texts
}

func namesOf(columns []Column) []string {
	return each(columns, func(c Column) string { return c.Name })
}

// lists reports whether a column is among some.
func lists(columns []Column, c Column) bool {
	return slices.ContainsFunc(columns, func(other Column) bool { return other.Name == c.Name })
}
