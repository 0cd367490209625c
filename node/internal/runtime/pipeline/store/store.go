// Package store declares what a run reads and writes of its progress. Package ledger implements it on the ODB, and
// [Transient] for previews, rehearsals and tests.
package store

import (
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// Store is the node's record of one attempt. Call Begin first. It is not safe for concurrent use.
type Store interface {
	Progress
	Memory
	Mirrors
}

// Progress has the marks, counts and rejected records of a run.
type Progress interface {
	Begin(Start) (Begun, error)
	// Commit stores rejections and responses before marks.
	Commit(Commit) error
	// Marked returns the indexes of the IDs that earlier attempts have marked.
	Marked(Marks) ([]int, error)
	// Responses returns the texts that earlier attempts have stored, or nil for each unknown ID.
	Responses(ids []string) ([]*string, error)
	// Reopen claims the entries of the records that have any. Rejecting such a record replaces them.
	Reopen(ids []string, origin string) ([]Reopened, error)
	// Outdated finds the keys that later input has written. Unless it is 0, after replaces the time of the attempt's input.
	Outdated(keys TableKeys, after int64) (Outdated, error)
	// AwaitTurn waits for the earlier runs that may write one of the keys, which must be all that this run writes. With
	// nil, it waits for all. It returns [Begun.Watched].
	AwaitTurn(keys []TableKeys) (watched bool, err error)
	// IsTruncated notes how a text ends, and reports whether its last record must be rejected.
	IsTruncated(entry string, terminated, mayBeCut bool) (bool, error)
	// UsePair notes that the input uses a version of a file that belongs to it. It reports false instead if another input
	// has used that version, unless this one is resent.
	UsePair(file, version string) (bool, error)
	// PositionDigests returns the [Advance.Digests] of the last complete run.
	PositionDigests() ([]uint64, error)
	// WasMailed reports whether an earlier attempt has sent a mail to all its recipients. It fails while that is unknown.
	WasMailed(messageID string) (bool, error)
	// HasUnknownMail reports whether a mail of this integration on a connection has an unknown outcome.
	HasUnknownMail(connection string) (bool, error)
}

// Start describes the integration of an attempt.
type Start struct {
	Name       string
	KeyPaths   map[string]string
	Overwrites bool
	Remembers  bool
	Effects    Effects
	Position   *PositionField // set if it reads only what is new
	Compared   string         // the [Position.Compared] of a position that has none
	// MayBeEvents means that a target's keys can be those of events, so a sender's retry must not start again.
	MayBeEvents bool

	Targets []Target // in the order of a [Route]; none for the run that delivers a queue
}

// Target names a target.
type Target struct {
	Name  string
	Queue string // the service that delivers its queue, if it has one
}

// Route is what the targets have of a record: one of the following bytes for each.
type Route string

// The bytes of a [Route].
const (
	RouteDelivered = 'd' // by this attempt
	RouteEarlier   = 'e' // delivered by an earlier one
	RouteSkipped   = 's'
	RouteRejected  = 'r'
	RouteUnknown   = 'u'
	RouteOpen      = 'o'
	RouteReply     = '-' // it is no receiver

	RouteUnacknowledged = 'n' // it counts as delivered by this attempt, but the target has confirmed nothing
)

// Effects is what a run can change.
type Effects uint8

// The values of [Effects].
const (
	Delivers  Effects = iota
	Queries           // it only replies, but the query of a lookup may write
	OnlyReads         // it only replies, so it needs no progress
)

// The values of [Begun.Outdated].
const (
	OutdatedCount = "count" // they are delivered
	OutdatedHold  = "hold"
)

// Begun is what the node knows about an attempt.
type Begun struct {
	// Run is the same in each attempt, resend and correction of a message or a job's run. A rejected record has its own.
	Run  string
	Time string // in RFC 3339

	Confidential bool // errors must not quote data
	Durable      bool // the store is the ledger: it remembers keys, and tables are checked before they are written
	Remembers    bool // [Memory] is available
	Upgrading    bool // a member of the previous release may continue the run
	Resumed      bool // an earlier attempt has stored marks
	Open         bool // the input may contain records that earlier runs have rejected
	Watched      bool // the integration has unresolved input, so the node needs the keys that it overwrites
	Remapped     bool // earlier attempts had another version of the package
	Replay       bool // a completed input is delivered again, only to the targets with a key
	Unrecorded   bool // if the node failed now, the sender's retry would start another run
	Waits        bool // AwaitTurn must precede the first write

	RedactedKeys []string // the names of the business keys that must not be stored

	MayConfirm bool     // a resend would continue the run without repeating the code of a caller
	Arrived    []string // the IDs of the run's requests without a response that an operator has confirmed

	Outdated string      // what a repeated input does with outdated records; empty for a new one
	Targets  []*Identity // as last committed; nil if there are none
	Resend   *Resend     // set if the input is a rejected record

	Position StartedPosition // if [Start.Position] is set

	Preview *Preview // set if nothing is written, and the result is the data of each stage
	// Rehearsal is set if nothing is written. It receives all results, in parts.
	Rehearsal func(part *value.Object) error
}

// Resend is the rejection of the record that is resent.
type Resend struct {
	ID        string
	Delivered []string
	State     *ResendState
	Approved  []string // the IDs of the questions that a person has approved; none for a correction
}

// Preview replaces parts of the input.
type Preview struct {
	Records []any         // instead of the source's, unless it is nil
	Meta    *value.Object // over that of the call

	Files map[string][]byte // instead of those of lookups, by the name of their step
}

// Marks are IDs that have completed something, such as a target. An ID is 8 bytes in unpadded base64url.
type Marks struct {
	Scope string   `json:"scope"`
	IDs   []string `json:"ids"`
}

// IntentScope starts the scopes of the marks that precede the write of a file. They are not progress: an encrypted
// file has a new one in each attempt, which would then be repeated forever.
const IntentScope = "$files"

// Keys are the values of business keys, by name.
type Keys map[string][]string

// RoutedKeys are business keys by the route of their records. The route of records without keys is listed too.
type RoutedKeys map[Route]Keys

// OutcomeKeys are business keys by the outcome of their records.
type OutcomeKeys struct{ Written, Skipped, Unprocessed RoutedKeys }

// Counts are the source's records by outcome: read = written + skipped + rejected.
type Counts struct {
	Read     int `json:"read"`
	Written  int `json:"written"`
	Skipped  int `json:"skipped"`
	Rejected int `json:"rejected"`
	Removed  int `json:"removed,omitzero"`
	Repeated int `json:"repeated,omitzero"`
	Asked    int `json:"asked,omitzero"` // the part of Rejected that waits for an approval
}

// Commit is one change of a run's progress. All fields are optional.
type Commit struct {
	Marks     []Marks
	Responses map[string]string // by ID
	Targets   []*Identity       // replaces the stored list, atomically with the marks
	Intent    *Intent           // replaces or ends the stored one, atomically with the marks

	Rejected []Rejection
	Retained []string    // the rejections of earlier attempts that the input still has
	Advanced []Rejection // what the targets now have of reopened records: only ID, Delivered and State
	Resolved []string    // the IDs of the reopened records that are delivered

	Written  []TableKeys
	Outdated *OutdatedTotal // of the whole resend so far
	Counts   *Counts        // of the whole run so far; each attempt counts from the first record
	Keys     OutcomeKeys
	End      *End
}

// End ends an attempt.
type End struct {
	Failed  bool
	Error   string
	Missing []string
	Records []Rejection // the invalid ones that have caused a failure; they are not resent alone
	Once    bool        // repeating its deliveries would duplicate data
	Final   bool        // a job's run is not retried

	Untouched bool // it has failed before any target may have received a record
	Replaces  bool // it has succeeded, and has done all that the resend of an earlier run of its job would do

	Rejection *base.Rejection // the parts of Error, if that is a rejection
	Diagnosis *base.Cause     // the cause of any other error, if it has one
	Position  *Advance        // is stored after the rejections, and before the run counts as complete
}

// The values of [Intent.State].
const (
	IntentOpen      = "open" // precedes the commit
	IntentCommitted = "committed"
	IntentEnded     = "ended"
	IntentUnknown   = "unknown"
	IntentPartial   = "partial" // a table without transactions has rejected a row
)

// Intent is a transaction that adds rows. If the call ends before it is ended or committed, the node lists it as an
// unknown outcome.
type Intent struct {
	State string
	// Background lets the node store the marks of a committed intent while the run continues.
	Background bool

	Connection, Tables  string
	Rows                int
	FirstLine, LastLine int
	FirstRow            string
	Marks               []Marks     // what the run has if it was committed
	Targets             []*Identity // likewise
	Rereads             bool        // the query of a later run returns the same rows, unless this one succeeds
	Statement           bool        // it runs one, whose effect need not be a row
}

// TableKeys are keys of a table, and the line of each one's record. The key * stands for all.
type TableKeys struct {
	Table  string
	Keys   []string
	Lines  []int
	Claims [][]int // for the keys of the step changed: those of each one's record

	// Unproven marks written keys whose write was partial or not confirmed, and so supersedes no rejected record.
	Unproven bool `json:",omitzero"`
}

// Outdated lists the keys that later input has written.
type Outdated struct {
	Indexes   []int
	Uncertain bool // it may have written any other
}

// OutdatedTotal counts the outdated records of a resend.
type OutdatedTotal struct {
	Records   int
	Uncertain bool
}

// Reopened has the rejections of one record by earlier runs.
type Reopened struct {
	Index   int
	Busy    bool        // one is being resent, or was resolved after the attempt began
	Entries []OpenEntry // oldest first
}

// OpenEntry is the rejection of a record by an earlier run.
type OpenEntry struct {
	Run         string // the one that resends it
	Read        int64  // when its input was read, in microseconds
	State       *ResendState
	Uncommitted bool // its run has not succeeded, so its query's transaction was rolled back
	Restored    bool // it predates a restore, so it may have had resends that are not known

	Targets []*Identity         // of its resends; nil without any
	Marks   map[string][]string // of its resends, by scope
}
