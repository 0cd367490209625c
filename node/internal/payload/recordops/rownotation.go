package recordops

import (
	"context"
	"encoding/json"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/notation"
)

type rowNotationArgs struct {
	Scope   string            `json:"scope"` // names the source or a lookup
	Columns []notation.Column `json:"columns"`
	Rows    []json.RawMessage `json:"rows"`
	First   int               `json:"first"` // the number of earlier rows; 0 starts a new check
}

// rowVerdict is the result for all rows of a scope so far.
type rowVerdict struct {
	Conflicts []notation.Conflict `json:"conflicts,omitempty"`
	Done      bool                `json:"done"` // further rows cannot change it
}

// checkRows examines the notation of rows that only the script has: those of a query, of JSON pages or of a lookup.
func (s *session) checkRows(_ context.Context, a rowNotationArgs) (any, error) {
	if s.rowChecks == nil {
		s.rowChecks = map[string]*notation.Check{}
	}
	if a.First == 0 || s.rowChecks[a.Scope] == nil {
		s.rowChecks[a.Scope] = notation.NewCheck(a.Columns)
	}
	check := s.rowChecks[a.Scope]
	var current recordValues
	for i := 0; i < len(a.Rows) && !check.Done(); i++ {
		number := a.First + i + 1
		current.set(payload.JSON, a.Rows[i])
		check.Add(notation.Position{Record: number, Line: number}, &current)
	}
	return rowVerdict{Conflicts: check.Conflicts(), Done: check.Done()}, nil
}
