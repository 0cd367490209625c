package model

import (
	"net/http"
	"slices"
	"strings"
)

// Overwrites reports whether a record can replace an earlier one with its key, so that the order of inputs matters. It
// must agree with what the loop reports to its store.
func (m Model) Overwrites() bool {
	return m.ChangedStep() != nil || slices.ContainsFunc(m.Targets, Target.Overwrites)
}

// Overwrites reports whether the target replaces what it has for a key.
func (t Target) Overwrites() bool {
	if t.HTTP != nil {
		return strings.EqualFold(t.HTTP.Method, http.MethodPut) || strings.EqualFold(t.HTTP.Method, http.MethodPatch)
	}
	return t.SQL != nil && t.SQL.Mode != "insert" && len(t.SQL.Key) > 0
}
