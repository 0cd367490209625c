package sqldb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"

	"signalbox.internal/odb"
)

// lostRows reports whether any of the tables lacks rows that were not rebuilt.
func lostRows(report *odb.SalvageReport, tables ...string) bool {
	return slices.ContainsFunc(report.Tables, func(t odb.TableLoss) bool { return !t.Rebuilt && slices.Contains(tables, t.Table) })
}

func (s *salvager) rebuilt(tables ...string) {
	for i, t := range s.report.Tables {
		s.report.Tables[i].Rebuilt = t.Rebuilt || slices.Contains(tables, t.Table)
	}
}

func (s *salvager) exec(ctx context.Context, text string, args ...any) error {
	_, err := s.sql.ExecContext(ctx, sqliteDialect().expand(text), args...)
	return err
}

func (s *salvager) each(ctx context.Context, query string, scan func(*sql.Rows) error) error {
	rows, err := s.sql.QueryContext(ctx, query)
	if err != nil {
		return err
	}
	defer rows.Close()
	for err == nil && rows.Next() {
		err = scan(rows)
	}
	return errors.Join(err, rows.Err())
}

// repair restores the invariants between tables that lost rows have broken.
func (s *salvager) repair(ctx context.Context) error {
	for _, step := range []func(context.Context) error{
		s.repairVersion, s.repairHistory, s.repairLinks, s.repairAudit, s.repairLeases, s.countLosses, s.repairCounters, s.repairWorkflows,
	} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return s.exec(ctx, `DELETE FROM odb_token WHERE account NOT IN (SELECT name FROM odb_account)`)
}

// repairVersion checks the schema version, restores the revision, and cancels an interrupted copy.
func (s *salvager) repairVersion(ctx context.Context) error {
	// Versions are consecutive, so one after a gap is damaged.
	if err := s.exec(ctx, `DELETE FROM odb_schema WHERE version - sign(version) NOT IN (SELECT version FROM odb_schema)`); err != nil {
		return err
	}
	var newest int
	var moved bool
	err := s.sql.QueryRowContext(ctx, `SELECT MAX(version), EXISTS (SELECT 1 FROM odb_revision WHERE id > ?)
		OR EXISTS (SELECT 1 FROM odb_meta WHERE name = ?) FROM odb_schema`, int64(modeMoved), markMoved).Scan(&newest, &moved)
	switch {
	case err != nil:
		return err
	case newest > SchemaVersion():
		return errors.New("the ODB was written by a newer version of Signalbox; salvage it with that version")
	case moved:
		return errors.New("the ODB has moved from this database to another one; set odb in node.toml to its new location")
	}
	s.rebuilt("odb_schema", "odb_revision")
	return s.exec(ctx, `
		UPDATE odb_revision SET rev = (SELECT MAX(rev) FROM (SELECT rev FROM odb_revision UNION ALL SELECT rev FROM odb_change_set
			UNION ALL SELECT rev FROM odb_change UNION ALL SELECT rev FROM odb_definition)) WHERE id = 1;
		DELETE FROM odb_revision WHERE id > 2;
		DELETE FROM odb_meta WHERE name IN ('`+markFrozen+`', '`+markArriving+`')`)
}

// repairHistory rebuilds lost definitions from a complete change log. An incomplete log could
// restore deleted definitions, so it is restarted at the current state instead.
func (s *salvager) repairHistory(ctx context.Context) error {
	if lostRows(s.report, "odb_definition") && !lostRows(s.report, "odb_change") {
		s.rebuilt("odb_definition")
		err := s.exec(ctx, `INSERT OR IGNORE INTO odb_definition (id, kind, name, version, rev, spec, at_us)
			SELECT def_id, kind, name, version, rev, spec_after, COALESCE(at_us, {NOW}) FROM odb_change c LEFT JOIN odb_change_set USING (rev)
			WHERE op <> 'delete' AND rev = (SELECT MAX(rev) FROM odb_change WHERE def_id = c.def_id)`)
		if err != nil {
			return err
		}
	}
	if !lostRows(s.report, "odb_change", "odb_change_set", "odb_log_start") {
		return nil
	}
	s.report.Notes = append(s.report.Notes, "The history had gaps and now starts at the current revision. Earlier revisions cannot be restored.")
	return s.exec(ctx, `
		DELETE FROM odb_change WHERE op <> 'delete' AND def_id NOT IN (SELECT id FROM odb_definition);
		INSERT OR IGNORE INTO odb_change (rev, seq, op, def_id, kind, name, version, spec_after)
			SELECT rev, (SELECT COALESCE(MAX(seq), 0) FROM odb_change) + rowid, 'create', id, kind, name, version, spec FROM odb_definition;
		INSERT OR IGNORE INTO odb_change_set (rev, at_us) SELECT rev, {NOW} FROM (SELECT rev FROM odb_change UNION SELECT rev FROM odb_revision) WHERE rev > 0;
		INSERT OR REPLACE INTO odb_log_start (name, seq, hash, removed, at_us)
			SELECT '`+logChanges+`', rev, hash, rev, {NOW} FROM odb_change_set ORDER BY rev DESC LIMIT 1`)
}

// repairLinks derives references and claims from the definitions.
func (s *salvager) repairLinks(ctx context.Context) error {
	if !lostRows(s.report, "odb_definition", "odb_ref", "odb_claim") {
		return nil
	}
	s.rebuilt("odb_ref", "odb_claim")
	var defs []odb.Definition
	err := s.each(ctx, sqliteDialect().statement(allDefinitions), func(rows *sql.Rows) error {
		d, err := scanDefinition(rows)
		defs = append(defs, d)
		return err
	})
	if err != nil {
		return err
	}
	err = s.exec(ctx, `DELETE FROM odb_ref; DELETE FROM odb_claim`)
	snap, _ := odb.NewSnapshot(0, defs) //nolint:errcheck // the snapshot has all definitions that can be decoded
	for _, d := range defs {
		spec, decoded := odb.Find[odb.Spec](snap, d.Kind, d.Name)
		if !decoded {
			continue
		}
		for _, r := range odb.Refs(spec) {
			if to, exists := snap.Get(r.Kind, r.Name); exists {
				err = errors.Join(err, s.exec(ctx, `INSERT OR IGNORE INTO odb_ref (from_id, to_id, field) VALUES (?, ?, ?)`, d.ID, to.ID, r.Pointer))
			} else {
				s.report.Notes = append(s.report.Notes, fmt.Sprintf("%s needs the lost definition %s/%s.", d.Key(), r.Kind, r.Name))
			}
		}
		if claimer, ok := spec.(odb.Claimer); ok {
			for _, claim := range claimer.Claims() {
				err = errors.Join(err, s.exec(ctx, `INSERT OR IGNORE INTO odb_claim (kind, claim, def_id) VALUES (?, ?, ?)`, d.Kind, claim, d.ID))
			}
		}
	}
	return err
}

// repairAudit restarts the verification of the audit log after its last gap. Earlier entries remain.
func (s *salvager) repairAudit(ctx context.Context) error {
	s.rebuilt("odb_audit_head")
	err := s.exec(ctx, `INSERT OR REPLACE INTO odb_audit_head (id, seq, hash)
		SELECT 1, seq, hash FROM odb_audit WHERE seq > (SELECT seq FROM odb_audit_head) ORDER BY seq DESC LIMIT 1`)
	if err != nil || !lostRows(s.report, "odb_audit", "odb_log_start") {
		return err
	}
	s.report.Notes = append(s.report.Notes, "The audit log can be verified only after its last gap.")
	return s.exec(ctx, `INSERT OR REPLACE INTO odb_log_start (name, seq, hash, removed, at_us) SELECT '`+logAudit+`', seq, NULLIF(hash, '-'), seq, {NOW} FROM (
		SELECT seq, hash FROM odb_audit WHERE seq - 1 NOT IN (SELECT seq FROM odb_audit)
		UNION ALL SELECT seq, hash FROM odb_audit_head WHERE seq NOT IN (SELECT seq FROM odb_audit)) ORDER BY seq DESC LIMIT 1`)
}

// repairLeases recreates lost leases with the Unix time as their term, which exceeds the lost one.
func (s *salvager) repairLeases(ctx context.Context) (err error) {
	for _, t := range s.report.Tables {
		for i := 0; t.Table == "odb_lease" && i < len(t.Keys) && err == nil; i++ {
			err = s.exec(ctx, `INSERT OR IGNORE INTO odb_lease (name, holder, term, expires_us) VALUES (?, '-', {NOW} / 1000000, 0)`, t.Keys[i])
		}
	}
	return err
}

// countLosses compares the stored counters with the copied rows, which works without an index.
func (s *salvager) countLosses(ctx context.Context) error {
	if err := s.exec(ctx, `DELETE FROM odb_message WHERE NOT `+notTombstone+`; DELETE FROM odb_delayed WHERE NOT `+notDelayedTombstone); err != nil {
		return err
	}
	err := s.each(ctx, `SELECT name, messages + postponed - (SELECT COUNT(*) FROM odb_message WHERE queue = name)
			- (SELECT COUNT(*) FROM odb_delayed WHERE queue = name), 0 FROM odb_queue
		UNION ALL SELECT channel, 0, letters - (SELECT COUNT(*) FROM odb_dead_letter WHERE channel = c.channel) FROM odb_dead_count c`,
		func(rows *sql.Rows) error {
			var id string
			var messages, letters int64
			err := rows.Scan(&id, &messages, &letters)
			if !lostRows(s.report, "odb_message", "odb_delayed") {
				messages = 0 // the node could not reach the counters when it settled these
			}
			if messages > 0 || letters > 0 {
				c := s.channel(id)
				c.Messages, c.DeadLetters = max(c.Messages, messages), max(c.DeadLetters, letters)
			}
			return err
		})
	total := map[string]int64{}
	for _, id := range slices.Sorted(maps.Keys(s.channels)) {
		c := s.channels[id]
		err = errors.Join(err, s.sql.QueryRowContext(ctx, `SELECT COALESCE(MAX(name), '') FROM odb_definition WHERE id = ?`, id).Scan(&c.Name))
		s.report.Channels = append(s.report.Channels, *c)
		total["odb_dead_letter"] += c.DeadLetters
		if !lostRows(s.report, "odb_delayed") { // a channel's count covers both tables
			total["odb_message"] += c.Messages
		}
	}
	for i, t := range s.report.Tables {
		if !t.Exact {
			s.report.Tables[i].Lost = max(t.Lost, total[t.Table])
		}
	}
	return err
}

func (s *salvager) repairCounters(ctx context.Context) error {
	s.rebuilt("odb_queue", "odb_dead_count")
	return s.exec(ctx, `
		INSERT OR IGNORE INTO odb_queue (name, first_seq, last_seq, messages, postponed, bytes, published)
			SELECT queue, 1, 0, 0, 0, 0, 0 FROM (SELECT queue FROM odb_message UNION SELECT queue FROM odb_delayed);
		UPDATE odb_queue SET (first_seq, last_seq, messages, bytes) = (SELECT COALESCE(MIN(seq), last_seq + 1),
			MAX(last_seq, COALESCE(MAX(seq), 0)), COUNT(*), COALESCE(SUM(m.bytes), 0) FROM odb_message m WHERE queue = name);
		UPDATE odb_queue SET (postponed, bytes, published) = (SELECT COUNT(*), odb_queue.bytes + COALESCE(SUM(d.bytes), 0),
			MAX(published, messages + COUNT(*), COALESCE(MAX(seq), 0)) FROM odb_delayed d WHERE queue = name);
		UPDATE odb_dead_count SET letters = 0, bytes = 0;
		INSERT OR REPLACE INTO odb_dead_count (channel, letters, bytes) SELECT channel, COUNT(*), SUM(bytes) FROM odb_dead_letter GROUP BY channel`)
}
