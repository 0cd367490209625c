package sqldb

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"math"
	"time"

	"signalbox.internal/odb"
)

// The rows of odb_log_start.
const (
	logChanges = "changes"
	logAudit   = "audit"
)

// LogStarts returns where the change log and the audit log begin.
func (db *DB) LogStarts(ctx context.Context) (changes, audit odb.LogStart, err error) {
	err = db.look(ctx, "read log start positions", "", func(t *tx) error {
		if changes, err = t.logStart(logChanges); err != nil {
			return err
		}
		audit, err = t.logStart(logAudit)
		return err
	})
	return changes, audit, err
}

func (t *tx) logStart(name string) (odb.LogStart, error) {
	var s odb.LogStart
	var hash *string
	var at int64
	there, err := t.has(readLogStart, []any{name}, &s.Seq, &hash, &s.Removed, &at)
	if there {
		s.Hash, s.At = text(hash), instant(at)
	}
	return s, err
}

// spare is what a retention lets go.
type spare struct {
	changes, audit odb.LogStart // where the logs begin now
	revision       int64        // the newest
	lastAudit      int64
	toChanges      int64 // up to here both can go; their begin: nothing can
	toAudit        int64
	packages       []odb.Package // hash, name and size
	toRuns         int64         // runs that ended before this time can go; 0: none can
}

// spare works out what a retention lets go, and what is kept.
func (t *tx) spare(keep odb.Retention, running int64, expiry runExpiry) (s spare, out odb.Storage, err error) {
	var now int64
	if err := t.one(dumpMoment, nil, &s.revision, &now); err != nil {
		return s, out, err
	}
	out.Retention = keep
	history, err := t.spareHistory(&s, keep, running, now)
	if err != nil {
		return s, out, err
	}
	audit, err := t.spareAudit(&s, keep, now)
	if err != nil {
		return s, out, err
	}
	packages, err := t.sparePackages(&s, keep)
	if err != nil {
		return s, out, err
	}
	runs, err := t.spareRuns(&s, keep, now, expiry)
	if err != nil {
		return s, out, err
	}
	onces, err := t.spareOnces()
	out.Stored = []odb.Stored{packages, history, audit, runs, onces}
	return s, out, err
}

// before returns the last number of a log that is older than so many days: all up
// to the first that is not. One with a wrong time keeps what follows it.
func (t *tx) before(s statement, start, newest int64, days int, now int64) (int64, error) {
	if days == 0 {
		return start, nil
	}
	var first *int64
	err := t.one(s, []any{start, now - int64(days)*(24*time.Hour).Microseconds()}, &first)
	if first == nil {
		return newest, err
	}
	return *first - 1, err
}

func (t *tx) spareHistory(s *spare, keep odb.Retention, running, now int64) (odb.Stored, error) {
	out := odb.Stored{What: "history"}
	var err error
	if s.changes, err = t.logStart(logChanges); err != nil {
		return out, err
	}
	if s.toChanges, err = t.before(historySince, s.changes.Seq, s.revision, keep.HistoryDays, now); err != nil {
		return out, err
	}
	if keep.HistoryRevisions > 0 {
		s.toChanges = max(s.toChanges, s.revision-int64(keep.HistoryRevisions))
	}
	s.toChanges = max(s.changes.Seq, min(s.toChanges, s.revision-odb.LeastRevisions, cmp.Or(running, math.MaxInt64)))
	var before, after *int64
	var n int64
	err = t.one(historyCost, nil, &before, &after, &n)
	out.Kept, out.Spare = s.revision-s.changes.Seq, s.toChanges-s.changes.Seq
	out.Bytes = sum(before, after) + n*rowBytes
	return out, err
}

// rowBytes is about what a row of a log takes beside its long texts.
const rowBytes = 200

func sum(all ...*int64) (n int64) {
	for _, x := range all {
		if x != nil {
			n += *x
		}
	}
	return n
}

func (t *tx) spareAudit(s *spare, keep odb.Retention, now int64) (odb.Stored, error) {
	out := odb.Stored{What: "audit"}
	head, _, err := t.auditHead()
	if err != nil {
		return out, err
	}
	s.lastAudit = head.Seq
	if s.audit, err = t.logStart(logAudit); err != nil {
		return out, err
	}
	if s.toAudit, err = t.before(auditSince, s.audit.Seq, head.Seq, keep.AuditDays, now); err != nil {
		return out, err
	}
	s.toAudit = max(s.audit.Seq, min(s.toAudit, head.Seq-odb.LeastAudit))
	var detail, subject *int64
	var n int64
	err = t.one(auditCost, nil, &detail, &subject, &n)
	out.Kept, out.Spare = head.Seq-s.audit.Seq, s.toAudit-s.audit.Seq
	out.Bytes = sum(detail, subject) + n*rowBytes
	return out, err
}

// neededCode returns the packages that the state at any revision from start on runs.
func (t *tx) neededCode(start int64) (map[string]bool, error) {
	needed, atStart := map[string]bool{}, map[string]string{}
	err := t.each(loggedCode, nil, func(rows *sql.Rows) error {
		var id string
		var rev int64
		var spec []byte
		if err := rows.Scan(&id, &rev, &spec); err != nil {
			return err
		}
		var code struct {
			Hash string `json:"hash"`
		}
		if spec != nil { // else it was deleted
			if err := json.Unmarshal(spec, &code); err != nil {
				return err
			}
		}
		if rev <= start {
			atStart[id] = code.Hash
		} else {
			needed[code.Hash] = true
		}
		return nil
	})
	for _, hash := range atStart {
		needed[hash] = true
	}
	return needed, err
}

// sparePackages finds the packages that no retained revision and no unfinished workflow run needs.
func (t *tx) sparePackages(s *spare, keep odb.Retention) (odb.Stored, error) {
	out := odb.Stored{What: "packages"}
	needed, err := t.neededCode(s.toChanges)
	if err == nil {
		err = t.addWorkflowPackages(needed)
	}
	if err != nil {
		return out, err
	}
	versions := map[string]int{}
	err = t.each(storedSizes, nil, func(rows *sql.Rows) error {
		var p odb.Package
		if err := rows.Scan(&p.Hash, &p.Name, &p.Size); err != nil {
			return err
		}
		out.Kept++
		out.Bytes += p.Size
		versions[p.Name]++
		// The newest may be on its way into force.
		if keep.PackageVersions != 0 && versions[p.Name] > keep.PackageVersions && !needed[p.Hash] {
			out.Spare++
			out.SpareBytes += p.Size
			s.packages = append(s.packages, p)
		}
		return nil
	})
	return out, err
}

func (t *tx) spareRuns(s *spare, keep odb.Retention, now int64, expiry runExpiry) (odb.Stored, error) {
	out := odb.Stored{What: "runs"}
	var output, payload *int64
	if err := t.one(runCost, nil, &output, &payload, &out.Kept); err != nil {
		return out, err
	}
	out.Bytes = sum(output, payload) + out.Kept*2*rowBytes
	if keep.RunDays == 0 {
		return out, nil
	}
	s.toRuns = now - int64(keep.RunDays)*(24*time.Hour).Microseconds()
	return out, t.one(countOldRuns, []any{s.toRuns, s.toRuns, int(expiry)}, &out.Spare)
}

// Storage tells what is kept and what [DB.Free] would remove.
func (db *DB) Storage(ctx context.Context, keep odb.Retention, running int64) (odb.Storage, error) {
	var out odb.Storage
	err := db.look(ctx, "read storage usage", db.where, func(t *tx) (err error) {
		if _, out, err = t.spare(keep, running, decidedRuns); err != nil || replayOf(ctx) != nil {
			return err
		}
		return t.durable(func(t *durableTx) (err error) {
			if out.Messages, err = t.messageUsage(); err != nil {
				return err
			}
			runs, err := t.workflowUsage(keep)
			out.Messages = append(out.Messages, runs)
			return err
		})
	})
	if err == nil && db.dialect.name == "sqlite" && replayOf(ctx) == nil {
		out.FileBytes, out.FreeBytes, err = db.fileSize(ctx)
	}
	return out, err
}
