package sqldb

// durableSchema is the schema that adds the tables of [odb.Durable].
const durableSchema = 36

// durableSteps are the statements of [durableSchema].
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
