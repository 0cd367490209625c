package integrationapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// CodeRemovalUnconfirmed is the error code of a run that waits for the decision on a [Removal].
const CodeRemovalUnconfirmed = "removal_unconfirmed"

// The values of [Removal.Reason].
const (
	RemovalTooMany   = "too_many"  // more than the target's max_removed, or any if a response may be incomplete
	RemovalTruncated = "truncated" // unlike the previous file, this one does not end with a line break; Absent is not yet known
)

// Removal asks whether a run may remove the rows of a mirrored table that its input lacks.
type Removal struct {
	ID        string    `json:"id" jsonschema:"pass it to the decision, which fails if a later run has ended or replaced the question"`
	Reason    string    `json:"reason" jsonschema:"too_many: the count exceeds max_removed; truncated: the file may end within a line"`
	Table     string    `json:"table"`
	Rows      int64     `json:"rows" jsonschema:"in the table before the run"`
	Absent    int64     `json:"absent" jsonschema:"rows that the input lacks"`
	File      string    `json:"file,omitempty"`
	CID       string    `json:"cid" jsonschema:"correlation ID of the attempt that asks"`
	At        time.Time `json:"at"`
	Confirmed bool      `json:"confirmed,omitempty" jsonschema:"it was confirmed, but the run has not finished"`
	Replay    bool      `json:"replay,omitempty" jsonschema:"affected input was being delivered again, so no failed message belongs to it"`
	Examples  []string  `json:"examples,omitempty" jsonschema:"up to 5 of the absent keys; only from /todo/content, and unless the message settings hide content"`
}

// The values of [NotRemoved.Reason].
const (
	NotRemovedEmpty      = "empty"          // the input, or an entry of its archive, has no records
	NotRemovedUnreadable = "unreadable_key" // the key of a rejected record is unknown
	NotRemovedUnmatched  = "unmatched_key"  // the table has no row with the key of a written record
	NotRemovedOutdated   = "outdated"       // a newer input has written the table
	NotRemovedCorrection = "correction"     // the input was edited after a failure
	NotRemovedSample     = "sample"         // the input is the integration's sample
	NotRemovedDirect     = "direct"         // neither a file channel nor a job has started the run
)

// NotRemoved explains why a run has written its records to a mirrored table, but has not removed absent rows.
type NotRemoved struct {
	Reason string `json:"reason" jsonschema:"empty, unreadable_key, unmatched_key, outdated, correction, sample or direct; later releases add others"`
	Line   int    `json:"line,omitempty" jsonschema:"unreadable_key and unmatched_key: of the first such record, if it is known"`
	Table  string `json:"table,omitempty" jsonschema:"only for unmatched_key"`
}

// WithheldRemoval reports that a mirrored table may have rows that its source lacks. The next removal ends it.
type WithheldRemoval struct {
	ID   string     `json:"id" jsonschema:"pass it to declineRemoval to dismiss the item"`
	Why  NotRemoved `json:"why"`
	File string     `json:"file,omitempty" jsonschema:"of the latest run with this reason"`
	At   time.Time  `json:"at" jsonschema:"of the first run with this reason"`
}

// String returns the reason and the next step in English.
func (n NotRemoved) String() string {
	switch n.Reason {
	case NotRemovedEmpty:
		return "the input has no records, or a file in its archive has none; check the system that sends it"
	case NotRemovedUnreadable:
		return "the key of a rejected record is unreadable; correct it in the source, and deliver the complete input again"
	case NotRemovedUnmatched:
		return "the table " + n.Table + " has no row with the key of a record, so that row may look absent; " +
			"if a trigger or the column's type changes keys, map the key as it is stored; if the row was deleted, deliver the input again"
	case NotRemovedOutdated:
		return "a newer input has written the table; deliver a current input to make the table equal to it"
	case NotRemovedCorrection:
		return "the input was corrected; the next complete input removes them"
	case NotRemovedSample:
		return "the input is the sample; the next complete input removes them"
	case NotRemovedDirect:
		return "the service was called directly; deliver a file, or run the job"
	}
	return n.Reason
}

// RemovalDecision names the question that is decided.
type RemovalDecision struct {
	ID string `json:"id" jsonschema:"of the removal in the to-do list"`
}

// ConfirmedRemoval is the result of [ConfirmRemoval].
type ConfirmedRemoval struct {
	Outcome string `json:"outcome" jsonschema:"done, failed (see error), or running if the run continues in the background"`
	Error   string `json:"error,omitempty"`
}

// ConfirmRemoval is POST /integrations/{name}/removal/confirm.
var ConfirmRemoval = wire.Op[wire.NameAndBody[RemovalDecision], ConfirmedRemoval]{
	ID:      "confirmRemoval",
	Method:  http.MethodPost,
	Path:    "/integrations/{name}/removal/confirm",
	Role:    odb.Operator,
	Effect:  wire.Destructive,
	Timeout: 2 * time.Minute,
	Summary: "Let a stopped run remove the rows of a mirrored table that its input lacks, and resend that input.",
}

// DeclineRemoval is POST /integrations/{name}/removal/decline.
var DeclineRemoval = wire.Op[wire.NameAndBody[RemovalDecision], wire.None]{
	ID:      "declineRemoval",
	Method:  http.MethodPost,
	Path:    "/integrations/{name}/removal/decline",
	Role:    odb.Operator,
	Effect:  wire.Destructive,
	Timeout: 2 * time.Minute,
	Summary: "Retain the rows that a stopped run would remove from a mirrored table, and discard its input. With the ID of a withheld removal, dismiss that item.",
}
