package rehearsalapi

import (
	"encoding/json"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/promotionapi"
)

// Request has the change to rehearse. Exactly one of Merge, Integration and Packages is set.
type Request struct {
	Merge        *promotionapi.MergeRequest  `json:"merge,omitempty" jsonschema:"a promotion, as for POST /merge/plan"`
	Integration  *integrationapi.SaveRequest `json:"integration,omitempty" jsonschema:"an integration, as for saving it"`
	Packages     []api.Package               `json:"packages,omitempty" jsonschema:"code that replaces the packages with the same names"`
	WithoutReads *bool                       `json:"without_reads,omitempty" jsonschema:"true by default: send no query or request, and do not rehearse a sample that needs one; false sends reads to the partners"`
}

// The states of a [Rehearsal].
const (
	Running  = "running"
	Finished = "finished"
	Canceled = "canceled"
)

// The verdicts of a [Rehearsal].
const (
	VerdictEqual        = "equal"         // everything that the change affects was rehearsed, and is equal
	VerdictPartial      = "partial"       // the rehearsed samples are equal, but something was not rehearsed
	VerdictDifferent    = "different"     // a sample differs, or is now rejected
	VerdictNotRehearsed = "not_rehearsed" // no sample was rehearsed that is known to use the change
)

// Counts has each sample in exactly one of its fields.
type Counts struct {
	Equal        int `json:"equal"`
	Different    int `json:"different"`
	Rejected     int `json:"rejected" jsonschema:"samples of which the proposed version rejects something that the current one accepts"`
	NotRehearsed int `json:"not_rehearsed"`
}

// Summary is the part of a rehearsal that has no content. Anyone may see and store it.
type Summary struct {
	ID           string    `json:"id"`
	State        string    `json:"state" jsonschema:"running, finished or canceled"`
	Verdict      string    `json:"verdict,omitempty" jsonschema:"equal, partial, different or not_rehearsed; empty while it runs"`
	StartedBy    string    `json:"started_by"`
	Started      time.Time `json:"started"`
	Revision     int64     `json:"revision" jsonschema:"the revision of the current configuration"`
	Digest       string    `json:"digest,omitempty" jsonschema:"of a promotion's plan"`
	WithoutReads bool      `json:"without_reads,omitempty"`
	Total        int       `json:"total" jsonschema:"number of samples; the counts add up to it when the rehearsal has finished"`
	Counts
	UpToFirstWrite int `json:"up_to_first_write" jsonschema:"how many of the equal samples were compared only up to their first write"`

	Incomplete bool `json:"incomplete,omitempty" jsonschema:"it was cut short by a limit, a missing node, a cancellation or a change of the configuration, so a difference may have been missed"`
}

// Rehearsal is the progress and result of a rehearsal.
type Rehearsal struct {
	Summary
	Sources     []AffectedSource `json:"sources,omitempty"`
	Differences []Difference     `json:"differences,omitempty" jsonschema:"the most frequent first"`
	Omitted     int              `json:"omitted,omitempty" jsonschema:"groups of differences that exceed the limit of the list"`
	Omissions   []Omission       `json:"omissions,omitempty" jsonschema:"what was not rehearsed, and why"`
}

// AffectedSource is a channel or job that the change affects.
type AffectedSource struct {
	Kind    string `json:"kind" jsonschema:"channel or job"`
	Name    string `json:"name"`
	Service string `json:"service"`
	Counts
}

// The kinds of a [Difference].
const (
	Changed     = "changed"  // a field has another value
	Added       = "added"    // a field, record or write exists only in the proposed version
	Removed     = "removed"  // a field, record or write exists only in the current version
	NowRejected = "rejected" // only the proposed version fails, or rejects a record
	NowAccepted = "accepted" // only the current version does
	NowSkipped  = "skipped"  // the current version rejects a record, and the proposed one sends it to no target
)

// Difference is a group of differences in one field.
type Difference struct {
	Source  string  `json:"source" jsonschema:"the channel or job"`
	Target  string  `json:"target,omitempty" jsonschema:"an integration's target, or the operation and connection of a write; empty for the response"`
	Field   string  `json:"field,omitempty" jsonschema:"a path without list indexes, such as lines[].price; empty for a whole record or message"`
	Kind    string  `json:"kind" jsonschema:"changed, added, removed, rejected, accepted or skipped"`
	Count   int     `json:"count" jsonschema:"number of samples with this difference"`
	Example Example `json:"example"`

	Records int  `json:"records,omitempty" jsonschema:"number of an integration's records with this difference, in all samples"`
	Setting bool `json:"setting,omitempty" jsonschema:"field is a setting of the integration or of its target, and no value of a record"`
}

// Example shows a [Difference] in one sample. A long value is replaced by an excerpt, as text.
type Example struct {
	Sample string          `json:"sample" jsonschema:"a correlation ID or a file name"`
	Line   int             `json:"line,omitempty" jsonschema:"of the record"`
	Before json.RawMessage `json:"before,omitempty" jsonschema:"the value, or the reason for a rejection; absent if there is none"`
	After  json.RawMessage `json:"after,omitempty"`
}

// Omission is something that was not rehearsed.
type Omission struct {
	Source string `json:"source,omitempty" jsonschema:"the channel or job"`
	Reason string `json:"reason" jsonschema:"a code"`
	Detail string `json:"detail,omitempty" jsonschema:"the connection, operation, node or definition that the reason refers to"`
	Text   string `json:"text" jsonschema:"the reason as a sentence, with what to try"`
	Count  int    `json:"count" jsonschema:"number of samples; 0 if the source has none"`
}
