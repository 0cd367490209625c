package sqldb

import (
	"context"
	"fmt"
	"slices"
)

// durableSchema is the schema of a database that has stored a message, a dead letter or a cursor.
// Older releases reject it, because their backups, copies and key rotations would lose that data.
// The next entry in [steps] must be a placeholder for this version.
const durableSchema = 36

// durableSteps create the tables of [odb.Durable]. They are journaled under negative versions,
// which older releases ignore, so a cluster can run mixed versions and fall back to the previous
// binary until the tables are first used.
func durableSteps() []step {
	return []step{
		// No message has a sequence number below first_seq.
		{"queue", `CREATE TABLE odb_queue (
			name {TEXT 64} NOT NULL PRIMARY KEY,
			topic {TEXT 400},
			first_seq {INT} NOT NULL,
			last_seq {INT} NOT NULL,
			messages {INT} NOT NULL,
			postponed {INT} NOT NULL,
			bytes {INT} NOT NULL,
			published {INT} NOT NULL
		){SUFFIX}`},
		{"message", `CREATE TABLE odb_message (
			queue {TEXT 64} NOT NULL,
			seq {INT} NOT NULL,
			at_us {INT} NOT NULL,
			attempts {INT} NOT NULL,
			bytes {INT} NOT NULL,
			body {BLOB},
			PRIMARY KEY (queue, seq)
		){SUFFIX}`},
		// Its seq is the queue's count of published messages, which orders equal due times.
		{"delayed message", `CREATE TABLE odb_delayed (
			queue {TEXT 64} NOT NULL,
			due_us {INT} NOT NULL,
			seq {INT} NOT NULL,
			bytes {INT} NOT NULL,
			body {BLOB},
			PRIMARY KEY (queue, due_us, seq)
		){SUFFIX}`},
		{"message ID", `CREATE TABLE odb_message_id (
			hash {TEXT 32} NOT NULL PRIMARY KEY,
			until_us {INT} NOT NULL
		){SUFFIX}`},
		{"message ID age", `CREATE INDEX odb_message_id_age ON odb_message_id (until_us)`},
		{"dead letter", `CREATE TABLE odb_dead_letter (
			id {TEXT 64} NOT NULL PRIMARY KEY,
			channel {TEXT 64} NOT NULL,
			at_us {INT} NOT NULL,
			bytes {INT} NOT NULL,
			summary {BLOB},
			body {BLOB}
		){SUFFIX}`},
		{"dead letter age", `CREATE INDEX odb_dead_letter_age ON odb_dead_letter (at_us, id)`},
		{"dead letter channel", `CREATE INDEX odb_dead_letter_channel ON odb_dead_letter (channel, at_us, id)`},
		{"dead letter count", `CREATE TABLE odb_dead_count (
			channel {TEXT 64} NOT NULL PRIMARY KEY,
			letters {INT} NOT NULL,
			bytes {INT} NOT NULL
		){SUFFIX}`},
		{"cursor", `CREATE TABLE odb_cursor (
			name {TEXT 200} NOT NULL,
			entry {TEXT 64} NOT NULL,
			at_us {INT} NOT NULL,
			body {BLOB} NOT NULL,
			PRIMARY KEY (name, entry)
		){SUFFIX}`},
	}
}

// additiveSteps are all steps that are journaled under negative versions, in order.
func additiveSteps() []step { return slices.Concat(durableSteps(), workflowSteps()) }

// additionsDone returns how many of [additiveSteps] a database with a journal has.
func additionsDone(ctx context.Context, s session, d *dialect) (int, error) {
	var lowest int
	if err := s.QueryRowContext(ctx, d.statement(lowestVersion)).Scan(&lowest); err != nil {
		return 0, fmt.Errorf("read journal: %w", err)
	}
	return -lowest, nil
}

// add makes the additive steps that the journal does not have.
func (m *migrator) add(ctx context.Context, s session) error {
	done, err := additionsDone(ctx, s, m.dialect)
	if err != nil {
		return err
	}
	for i := done; i < len(m.additions); i++ {
		if err := m.step(ctx, s, m.additions[i], -1-i, i == done); err != nil {
			return fmt.Errorf("add table or index (%s): %w", m.additions[i].name, err)
		}
	}
	return nil
}

// tables returns the tables that can have content at the database's schema.
func (t *tx) tables() ([]table, error) {
	var schema int
	if err := t.one(schemaVersion, nil, &schema); err != nil {
		return nil, err
	}
	var all []table
	for _, tab := range tables() {
		if tab.since <= schema {
			all = append(all, tab)
		}
	}
	return all, nil
}

// activate raises the schema to [durableSchema] or a later version. It ignores earlier ones.
func (t *tx) activate(version int) error {
	var schema int
	err := t.one(schemaVersion, nil, &schema)
	for next := max(schema+1, durableSchema); err == nil && next <= version; next++ {
		_, err = t.run(insertVersion, int64(next))
	}
	return err
}
