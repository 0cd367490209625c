package rehearse

import "encoding/json"

// Outcome says in which field of [rehearsals.Counts] a sample belongs.
type Outcome int

// The outcomes of a sample.
const (
	NotRehearsed Outcome = iota
	Equal
	Different
	Rejected // the proposed version rejects something that the current one accepts
)

// Result is the comparison of one sample.
type Result struct {
	Outcome Outcome
	// UpToFirstWrite is set if a version was stopped at a write, so the rest of its code did not run.
	UpToFirstWrite bool
	// OnlyRead is set if both versions read data and wrote nothing, although the sample may have been meant to write.
	// Reads see the current state, so the code may have taken the sample for a duplicate.
	OnlyRead bool
	// Reason is one of the reasons in package rehearsals. NotRehearsed always has one. Different and Rejected
	// have one if a part of the sample could not be compared. Equal has none.
	Reason string
	// Detail names the connection, operation, service or target of the reason. It has no content.
	Detail string
	// Err is the error of the [Replay], if any. The reason is then unreadable, unless the caller knows a better one.
	Err error
	// Differences has the first difference for each target, field and kind.
	Differences []Difference
}

// Difference has the fields of [rehearsals.Difference] and its example that one sample determines.
type Difference struct {
	Target, Field, Kind string
	Line                int
	Before, After       json.RawMessage // nil if absent; complete, so that the caller can mask secrets before it truncates

	Records int  // how many records of an integration have it
	Setting bool // Field is a setting of an integration or its target
}
