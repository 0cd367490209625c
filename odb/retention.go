package odb

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/odb/message"
)

var retentionRange = message.Template{Code: "retention_range", Text: "{value} is out of range; must be between {min} and {max}, or 0 for no limit"}

// Retention says how much of its past an ODB keeps. 0 is no limit.
type Retention struct {
	HistoryDays      int `json:"history_days" jsonschema:"days to retain revisions of the change log"`
	HistoryRevisions int `json:"history_revisions" jsonschema:"maximum number of revisions to retain; the oldest are removed first"`
	AuditDays        int `json:"audit_days" jsonschema:"days to retain audit log entries"`
	PackageVersions  int `json:"package_versions" jsonschema:"number of recent versions to retain per package, even if unused"`
	RunDays          int `json:"run_days" jsonschema:"days to retain finished runs of jobs and workflows"`
}

// DefaultRetention holds until an administrator says otherwise. Two years of both
// logs: whoever audits wants one whole year, and the one before to compare with.
func DefaultRetention() Retention {
	return Retention{HistoryDays: 730, AuditDays: 730, PackageVersions: 20, RunDays: 90}
}

// Validate reports what is wrong with a retention.
func (r Retention) Validate() error {
	var f Faults
	for _, x := range []struct {
		name           string
		n, least, most int
	}{
		{"history_days", r.HistoryDays, 1, 36500},
		{"history_revisions", r.HistoryRevisions, LeastRevisions, 1_000_000_000},
		{"audit_days", r.AuditDays, 30, 36500},
		{"package_versions", r.PackageVersions, 1, 1_000_000},
		{"run_days", r.RunDays, 1, 36500},
	} {
		if x.n != 0 && (x.n < x.least || x.n > x.most) {
			f.Report("/"+x.name, retentionRange.New("value", strconv.Itoa(x.n), "min", strconv.Itoa(x.least), "max", strconv.Itoa(x.most)))
		}
	}
	return f.Err("set retention", "")
}

// markRetention is the mark of what an administrator has set. It is no definition:
// whoever may change those, or roll them back, could remove what the audit log has
// of him.
const markRetention = "retention"

// ReadRetention returns the retention of a cluster.
func ReadRetention(ctx context.Context, marks Marks) (Retention, error) {
	m, err := marks.Mark(ctx, markRetention)
	if KindOf(err) == NotFound {
		return DefaultRetention(), nil
	}
	r := DefaultRetention() // what a program before did not know is not in the mark
	if err == nil {
		err = json.Unmarshal([]byte(m.Value), &r)
	}
	if err != nil {
		return r, fmt.Errorf("read retention: %w", err)
	}
	return r, r.Validate()
}

// SetRetention stores the retention of a cluster; a bad one is Invalid.
func SetRetention(ctx context.Context, marks Marks, r Retention) error {
	if err := r.Validate(); err != nil {
		return err
	}
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return marks.SetMark(ctx, markRetention, string(text))
}

// What stays of the logs, however old it is.
const (
	LeastRevisions = 100
	LeastAudit     = 1000
)

// LogStart is where a log begins: after what was removed of it. The zero value is
// that of a log from which nothing was.
type LogStart struct {
	Seq     int64     `json:"seq" jsonschema:"the last revision or entry that was removed"`
	Hash    string    `json:"hash,omitempty" jsonschema:"its hash, from which the chain continues"`
	Removed int64     `json:"removed" jsonschema:"total number removed"`
	At      time.Time `json:"at" jsonschema:"time of the most recent removal"`
}

// Stored is one thing that an ODB keeps and what can go of it.
type Stored struct {
	What       string `json:"what" jsonschema:"packages, history, audit, runs or once; messages, dead letters, deduplication IDs or workflow runs"`
	Kept       int64  `json:"kept" jsonschema:"number of stored items"`
	Bytes      int64  `json:"bytes" jsonschema:"approximate size in bytes"`
	Spare      int64  `json:"spare" jsonschema:"how many are unused and past their retention"`
	SpareBytes int64  `json:"spare_bytes,omitempty" jsonschema:"size of the removable packages"`
}

// Storage is what an ODB keeps, or what was freed of it.
type Storage struct {
	Retention Retention `json:"retention"`
	Stored    []Stored  `json:"stored"`
	Messages  []Stored  `json:"messages,omitempty" jsonschema:"undelivered messages, dead letters and deduplication IDs, to which the retention policy does not apply, and workflow runs"`
	FileBytes int64     `json:"file_bytes,omitempty" jsonschema:"size of the SQLite file"`
	FreeBytes int64     `json:"free_bytes,omitempty" jsonschema:"unused space in the SQLite file"`
}

// Removed says what was freed, or could be; empty for nothing.
func (s Storage) Removed() string {
	units := map[string]string{"packages": "package versions", "history": "revisions", "audit": "audit entries", "runs": "runs", "once": "once keys"}
	var parts []string
	for _, x := range s.Stored {
		if x.Spare > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", x.Spare, units[x.What]))
		}
	}
	for _, x := range s.Messages {
		if x.Spare > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", x.Spare, x.What))
		}
	}
	return strings.Join(parts, ", ")
}

// Past is what an ODB keeps beside the configuration in force.
type Past interface {
	// LogStarts returns where the change log and the audit log begin.
	LogStarts(ctx context.Context) (changes, audit LogStart, err error)
	// Storage tells what is kept and what [Past.Free] would remove. running is the
	// lowest revision that a node runs.
	Storage(ctx context.Context, keep Retention, running int64) (Storage, error)
	// Free removes what the retention lets go, in steps that hold nobody up, and
	// returns what it removed as spare. What is removed of a log is checked first: a
	// chain that does not hold is left as it is, an Invalid error. The state at every
	// revision that stays can be restored, with the packages that it runs.
	Free(ctx context.Context, keep Retention, running int64) (Storage, error)
}
