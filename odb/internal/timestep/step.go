package timestep

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"math"
	"time"
)

// Mark is the name of the ODB mark that holds the last [Step] as JSON.
const Mark = "time_step"

// Step is a change of the ODB's time. It is the argument of a replicated command, so its effect must never
// change.
type Step struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
	// Published is each queue's number of published messages when the [Clock] started. Later messages were
	// dated by that clock, and move with every step.
	Published map[string]int64 `json:"-"`
	// Older is the part of the step that also corrects the time at which the Clock started. Rows do not show
	// whether that time dated them, so only those move by it whose deadline is within Window of From.
	Older  time.Duration `json:"older"`
	Window time.Duration `json:"-"`
	// Jump is the part of the step that lies ahead of a reliable time. It is no outage, so all messages move by it.
	Jump time.Duration `json:"-"`
}

// By returns the size of the step, which is negative if the time is set back.
func (s Step) By() time.Duration { return s.To.Sub(s.From) }

// Stored is what an ODB shows about its time.
type Stored struct {
	Newest    time.Time // its latest timestamp
	Exact     bool      // no write after Newest had an earlier time
	Last      Step      // zero if there was none
	Published map[string]int64
}

// Read reads the state from a SQLite ODB. Job runs retain their times, so they count only before the first step.
func Read(ctx context.Context, tx *sql.Tx) (s Stored, err error) {
	if s.Last, err = lastStep(ctx, tx); err != nil {
		return s, err
	}
	var newest int64
	var published []byte
	err = tx.QueryRowContext(ctx, `SELECT COALESCE(MAX(at), 0), (SELECT json_group_object(name, published) FROM odb_queue) FROM (
		SELECT seen_us AS at FROM odb_member UNION ALL SELECT at_us FROM odb_meta WHERE name IN ('schedule', ?)
		UNION ALL SELECT * FROM (SELECT claimed_us FROM odb_run WHERE ? ORDER BY planned_us DESC LIMIT 100))`,
		Mark, s.Last.To.IsZero()).Scan(&newest, &published)
	if err != nil {
		return s, err
	}
	s.Newest = time.UnixMicro(newest)
	return s, json.Unmarshal(published, &s.Published)
}

func lastStep(ctx context.Context, tx *sql.Tx) (last Step, err error) {
	var text []byte
	err = tx.QueryRowContext(ctx, `SELECT MAX(value) FROM odb_meta WHERE name = ?`, Mark).Scan(&text)
	_ = json.Unmarshal(text, &last) // a missing or unreadable mark counts as none
	return last, err
}

// repeats reports whether s is the same step as last, which another process or attempt has just applied.
func (s Step) repeats(last Step) bool {
	return (s.By()-last.By()).Abs() <= Tolerance && s.To.Sub(last.To).Abs() <= 4*Tolerance
}

// Apply moves the deadlines in a SQLite ODB, so that each retains its remaining time, and records the step.
// History, the audit log, job runs and credentials retain their times.
func (s Step) Apply(ctx context.Context, tx *sql.Tx) error {
	last, err := lastStep(ctx, tx)
	if err != nil || s.repeats(last) {
		return err
	}
	s.From, s.To = s.From.UTC(), s.To.UTC()
	record, err := json.Marshal(s)
	if err != nil {
		return err
	}
	published, err := json.Marshal(s.Published)
	exec := func(query string, args ...any) {
		if err == nil {
			_, err = tx.ExecContext(ctx, query, args...)
		}
	}
	from, to := s.From.UnixMicro(), s.To.UnixMicro()
	by := to - from
	// Deadlines that have just passed are included, because From is only the last known use of the old time.
	first, end := from-min(2*Tolerance, s.By().Abs()/2).Microseconds(), from+s.Window.Microseconds()
	const counted = `COALESCE((SELECT value FROM json_each(?2) WHERE key = queue), 0)`
	for _, table := range [][2]string{{"odb_delayed", ""}, {"odb_workflow_run", " AND state IN ('running', 'waiting', 'parked', 'paused') AND due_us <> 0"}} {
		update, scheduled := `UPDATE `+table[0]+` SET due_us = due_us + `, table[1]
		exec(update+`?1 WHERE seq > `+counted+scheduled, by, string(published))
		exec(update+`?5 + IIF(due_us BETWEEN ?3 AND ?4, ?1, 0) WHERE (?5 <> 0 OR due_us BETWEEN ?3 AND ?4) AND seq <= `+counted+scheduled,
			s.Older.Microseconds(), string(published), first, end, s.Jump.Microseconds())
	}
	written, held := to, to-by/2
	if s.Older >= 0 { // moving all rows cannot make one expire early
		first, end, written, held = 0, math.MaxInt64, 0, 0
	}
	exec(`UPDATE odb_message_id SET until_us = until_us + ? WHERE until_us BETWEEN ? AND ?`, by, first, end)
	exec(`UPDATE odb_once SET at_us = at_us + ?1, until_us = until_us + ?1 WHERE at_us > ?2`, by, written)
	exec(`UPDATE odb_lease SET expires_us = expires_us + ? WHERE expires_us > ?`, by, held)
	exec(`UPDATE odb_lockout SET last_us = last_us + ?1, until_us = CASE WHEN until_us > 0 THEN until_us + ?1 ELSE 0 END WHERE last_us > ?2`, by, written)
	exec(`UPDATE odb_member SET seen_us = ?1 WHERE seen_us > ?1`, to)
	exec(`UPDATE odb_job_state SET since_us = ?1 WHERE since_us > ?1`, to)
	exec(`UPDATE odb_meta SET at_us = ?1 WHERE at_us > ?1`, to)
	exec(`INSERT OR REPLACE INTO odb_meta (name, value, at_us) VALUES (?, ?, ?)`, Mark, string(record), to)
	if err != nil {
		return fmt.Errorf("move deadlines: %w", err)
	}
	return nil
}
