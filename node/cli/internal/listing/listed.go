// Package listing limits a command to the work that "signalbox todo" has listed.
package listing

import (
	"errors"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
)

// Listed is the flag --listed, with which "signalbox todo" limits a command to the work that it has listed.
// Its zero value limits nothing.
type Listed struct{ at time.Time }

// Flag returns the words that limit a command to what was listed at a time.
func Flag(at time.Time) []string {
	roundedUp := at.Add(time.Millisecond - 1)
	return []string{"--listed", roundedUp.UTC().Format("2006-01-02T15:04:05.000Z")}
}

// Register adds the flag to a command.
func (l *Listed) Register(cmd *cobra.Command) {
	cmd.Flags().Var(l, "listed", "skip what has changed since \"signalbox todo\" listed it at this time; exit with 4 if nothing is left")
}

// Set implements the flag's value.
func (l *Listed) Set(text string) error {
	at, err := time.Parse(time.RFC3339, text)
	if err != nil || at.IsZero() {
		return errors.New("expected a time such as 2027-03-04T09:00:00Z")
	}
	l.at = at
	return nil
}

// String implements the flag's value.
func (l *Listed) String() string {
	if !l.Given() {
		return ""
	}
	return l.at.Format(time.RFC3339Nano)
}

// Type implements the flag's value.
func (*Listed) Type() string { return "time" }

// Given reports whether the command has the flag.
func (l *Listed) Given() bool { return !l.at.IsZero() }

// Includes reports whether something that last changed at a time was listed.
func (l *Listed) Includes(changed time.Time) bool { return !l.Given() || !changed.After(l.at) }

// Before limits the exclusive end of a time range, which is zero if the range has no end.
func (l *Listed) Before(end time.Time) time.Time {
	if !l.Given() || !end.IsZero() && l.Includes(end) {
		return end
	}
	return l.at.Add(time.Microsecond)
}

// Require returns a conflict if the command has the flag, and none of the listed work remains.
func (l *Listed) Require(remains bool) error {
	if remains || !l.Given() {
		return nil
	}
	return command.Failf(command.ExitConflict, "nothing that was listed still waits; another operator may have been first").Trying("signalbox todo")
}
