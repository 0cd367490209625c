package odb

import (
	"fmt"
	"time"
)

// Away is the cause of an Unavailable [Error] that came before anything was
// tried: the ODB is known to be away, so the outcome is known too, nothing was done.
type Away struct {
	Since time.Time // by the clock of the node
	Err   error     // why; it may name hosts, and is for logs and administrators
}

// Error says since when and why.
func (a *Away) Error() string {
	return fmt.Sprintf("the ODB has been unavailable since %s: %v", a.Since.UTC().Format(time.RFC3339), a.Err)
}

// Unwrap returns why.
func (a *Away) Unwrap() error { return a.Err }

// Unwritable is the cause of an Unavailable [Error] of an ODB that can be read and takes
// no changes, because its disk is full or read-only. Nothing was changed.
type Unwritable struct {
	Why string // what is in the way and what to do, for administrators
	Err error  // the database's own
}

// Error says why, and what the database says.
func (u *Unwritable) Error() string { return fmt.Sprintf("%s (%v)", u.Why, u.Err) }

// Unwrap returns the database's own error.
func (u *Unwritable) Unwrap() error { return u.Err }

// Behind says that an ODB is older than what a node has served from it: it was
// restored from an older copy, emptied, or its file is not there any more.
type Behind struct {
	Known   int64  // the newest revision that the node knows of
	At      int64  // the revision that the ODB is at
	Missing string // the database's file, when that is what is missing
}

// Error says what is so and what can be done.
func (b *Behind) Error() string {
	what := fmt.Sprintf("the ODB is at revision %d, behind revision %d that this node has already served", b.At, b.Known)
	if b.Missing != "" {
		what = fmt.Sprintf("the database file %s is missing or empty, but this node has already served revision %d", b.Missing, b.Known)
	}
	return what + `; restore the newer database, or accept the current one with "signalbox odb accept"`
}

// Unmigrated says that the tables of an ODB are older than the program's, which may not
// change them yet.
type Unmigrated struct{ At, Wanted int }

// Error says what is so.
func (u *Unmigrated) Error() string {
	return fmt.Sprintf("the database is at schema %d and must not be migrated to %d yet", u.At, u.Wanted)
}

// SchemaTooNew is the cause of a Conflict [Error] for an ODB that a later release has migrated.
type SchemaTooNew struct{ At, Supported int }

// Error names both schemas and the remedy.
func (s *SchemaTooNew) Error() string {
	return fmt.Sprintf("the database is at schema %d, but this binary supports only up to %d; use a newer version of Signalbox", s.At, s.Supported)
}
