package smallstate

import (
	"slices"
	"strings"
)

// Kind is the ODB primitive that stores a record. Each kind has its own namespace.
type Kind string

// The kinds of records.
const (
	KindMark   Kind = "mark"
	KindCursor Kind = "cursor"
	KindLease  Kind = "lease"
)

// OnRestore says what the restore of a backup does to a record.
type OnRestore int

const (
	// Retained means that the record has the value from the backup.
	Retained OnRestore = iota
	// Cleared means that [ClearAfterRestore] empties the record. Only a [Chunked] record supports it.
	Cleared
	// Replaced means that the restore stores a new or amended value.
	Replaced
	// ReplacedIfPaused is like Replaced if the restore pauses the cluster, and otherwise like Retained.
	ReplacedIfPaused
	// ClearedInCopy means that a test copy lacks the record. A restore that replaces the cluster retains it.
	ClearedInCopy
	// ReplacedInCopy is like Replaced for a test copy, and otherwise like Retained.
	ReplacedInCopy
	// Expired means that the lease is free, and that its next term is higher than any before. It applies to all leases.
	Expired
)

// OnRejoin says what happens to the changes in a replica that a rescue has superseded.
type OnRejoin int

const (
	// Discarded means that the changes are dropped without a notice of their own.
	Discarded OnRejoin = iota
	// ReportedAsPosition means that they are dropped, with a notice that the channel may process its input again.
	ReportedAsPosition
	// ReportedAsGrant means that they are dropped, with a notice that the refresh token may be used up.
	ReportedAsGrant
)

// Declaration is a row of the table.
type Declaration struct {
	Kind      Kind
	Name      string // a final * stands for any suffix, such as an ID
	Owner     string // the package that writes it
	Encrypted bool   // at rest; true for all cursors
	Restore   OnRestore
	Rejoin    OnRejoin
}

// Match reports whether the declaration covers a stored name, and returns the part that its * stands for.
func (d Declaration) Match(name string) (suffix string, ok bool) {
	if prefix, isPattern := strings.CutSuffix(d.Name, "*"); isPattern {
		return strings.CutPrefix(name, prefix)
	}
	return "", name == d.Name
}

// table is complete once the variables in table.go are initialized, and never changes afterwards.
var table []Declaration

// All returns the declarations of all records.
func All() []Declaration { return slices.Clone(table) }

// RejoinOf returns the treatment of a stored cursor on rejoin, and the part of its name that * stands for.
func RejoinOf(cursor string) (treatment OnRejoin, suffix string) {
	for _, d := range table {
		if rest, ok := d.Match(cursor); ok && d.Kind == KindCursor {
			return d.Rejoin, rest
		}
	}
	return Discarded, ""
}

func mark(d Declaration) Mark {
	d.Kind = KindMark
	table = append(table, d)
	return Mark{name: d.Name}
}

func chunked(l layout, d Declaration) Chunked { return Chunked{head: mark(d), layout: l} }

func cursor(d Declaration) Cursor {
	d.Kind = KindCursor
	d.Encrypted = true
	table = append(table, d)
	return Cursor{name: d.Name}
}

func lease(d Declaration) Lease {
	d.Kind = KindLease
	d.Restore = Expired
	table = append(table, d)
	return Lease{name: d.Name}
}

// withSuffix replaces the * of a pattern. It does not change a name without one.
func withSuffix(pattern, suffix string) string { return strings.Replace(pattern, "*", suffix, 1) }
