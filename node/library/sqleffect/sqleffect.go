// Package sqleffect decides whether running a SQL statement again gives the same rows and changes nothing.
// It performs no I/O; the caller supplies what the database's catalog shows.
package sqleffect

import (
	"slices"
	"strings"
)

// Effect is what running a statement does in addition to returning rows.
type Effect string

// The effects, from the weakest to the strongest.
const (
	None   Effect = "none"   // it is known to be repeatable
	Varies Effect = "varies" // each run returns other values, and a rollback does not undo that
	Writes Effect = "writes" // it may change rows
)

// Statement is a statement and the objects that it reaches.
type Statement struct {
	SQL     string   `json:"sql"`
	Dialect string   `json:"dialect"` // the connection's driver; empty if it is unknown
	Catalog *Catalog `json:"catalog"` // without it, only the standard functions are known
}

// Catalog is what the database knows of the names in a statement, and of those in its views.
type Catalog struct {
	Views   []string `json:"views"`   // their queries
	Writing []string `json:"writing"` // the names of the functions that may write
}

// Of returns the effect of a statement.
func Of(s Statement) Effect {
	code := tokenize(s.SQL, s.Dialect)
	if code.changesRows() {
		return Writes
	}
	if s.Catalog != nil {
		for _, view := range s.Catalog.Views {
			code = append(code, tokenize(view, s.Dialect)...)
		}
	}
	calls := code.calls()
	switch {
	case slices.ContainsFunc(calls, s.mayWrite):
		return Writes
	case slices.ContainsFunc(calls, varies), code.advancesCounter():
		return Varies
	}
	return None
}

// TextWrites reports whether the text of a statement alone shows that it may write.
func TextWrites(sql string) bool { return tokenize(sql, "").changesRows() }

func (s Statement) mayWrite(function string) bool {
	switch {
	case varies(function), s.Dialect == "sqlserver", s.Dialect == "sqlite": // their functions cannot write
		return false
	case writingFunctions[function]:
		return true
	case s.Catalog == nil:
		return !standardFunctions[function]
	}
	return slices.ContainsFunc(s.Catalog.Writing, func(name string) bool { return strings.EqualFold(name, function) })
}

func varies(function string) bool { return varyingFunctions[function] }
