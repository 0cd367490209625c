package inventory

import (
	"slices"

	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/integrationapi"
)

// WaitOf returns what a run that uses the named connections waits for, or nil.
func WaitOf(names []string, connections []connectionapi.Connection) *integrationapi.Wait {
	for _, c := range connections {
		if c.ThrottledUntil.IsZero() || !slices.Contains(names, c.Name) {
			continue
		}
		wait := &integrationapi.Wait{Connection: c.Name}
		if c.State == "down" { // otherwise its error is an earlier one
			wait.Reason, wait.Cause = c.Error, c.Cause
		}
		return wait
	}
	return nil
}
