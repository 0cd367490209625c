package sqldb

import "strings"

// rowsAtOnce is the number of rows in a multi-row insert.
const rowsAtOnce = 16

const (
	beginDurableText = `SELECT (SELECT MAX(version) FROM odb_schema), {NOW} FROM odb_schema WHERE version = 0`
	// A queue's tables are often empty when they are analyzed, and a plan cached then would scan
	// a whole backlog. The timeout frees the queue locks of a node that hangs.
	postgresDurableSettings = ` AND set_config('enable_seqscan', 'off', true) || set_config('enable_bitmapscan', 'off', true)
		|| set_config('enable_sort', 'off', true) || set_config('jit', 'off', true)
		|| set_config('idle_in_transaction_session_timeout', '10000', true) <> ''`

	messageRange     = ` FROM odb_message WHERE queue = ? AND seq >= ? AND seq <= ?`
	delayedKey       = ` WHERE queue = ? AND due_us = ? AND seq = ?`
	insertMessages   = `INSERT INTO odb_message (queue, seq, at_us, attempts, bytes, body) `
	insertIDs        = `INSERT INTO odb_message_id (hash, until_us) `
	letterColumns    = `SELECT id, channel, at_us, summary FROM odb_dead_letter WHERE`
	oldestLetterPage = ` at_us >= ? AND (at_us > ? OR id > ?) ORDER BY at_us, id {LIMIT}`
	letterPage       = ` at_us >= ? AND at_us <= ? AND (at_us < ? OR id < ?) ORDER BY at_us DESC, id DESC {LIMIT}`
)

// locking is a query that locks the rows it returns. SQLite has only one writer.
func locking(query string) sqlText {
	return sqlText{all: query + ` FOR UPDATE`, by: map[string]string{"sqlite": query, "oracle": query + ` {HOLD}`}}
}

func lockQueuesText(n int) sqlText {
	return locking(`SELECT name, first_seq, last_seq, messages, postponed, bytes, published FROM odb_queue WHERE name IN ` + list(n) + ` ORDER BY name`)
}

// multiRow is an insert of [rowsAtOnce] rows, for the servers that support it.
func multiRow(insert string, columns int) sqlText { return multiRowOf(rowsAtOnce, insert, columns) }

func multiRowOf(rows int, insert string, columns int) sqlText {
	text := insert + `VALUES ` + list(columns) + strings.Repeat(", "+list(columns), rows-1)
	return sqlText{by: map[string]string{"postgres": text, "mysql": text}}
}

// withDurable completes the catalogue with the statements of [odb.Durable].
func withDurable(all [statements]sqlText) [statements]sqlText {
	for _, part := range []map[statement]sqlText{queueTexts(), deadLetterTexts(), cursorTexts(), payloadTexts(), workflowTexts()} {
		for s, text := range part {
			all[s] = text
		}
	}
	for _, s := range []statement{shrinkQueue, allQueues, messageSizes, readMessages, nextDue, dueMessages, delayedAfter, wrongCounters} {
		all[s] = withoutTombstones(all[s].all)
	}
	return all
}

func queueTexts() map[statement]sqlText {
	return map[statement]sqlText{
		journalRange:  {all: `SELECT MIN(version), MAX(version) FROM odb_schema`},
		insertVersion: {all: `INSERT INTO odb_schema (version, name, at_us) VALUES (?, 'durable messages', {NOW})`},
		beginDurable:  {all: beginDurableText, by: map[string]string{"postgres": beginDurableText + postgresDurableSettings}},

		lockQueues:   lockQueuesText(1),
		lockQueues4:  lockQueuesText(few),
		lockQueues64: lockQueuesText(many),
		insertQueue:  {all: `INSERT INTO odb_queue (name, first_seq, last_seq, messages, postponed, bytes, published) VALUES (?, 1, 0, 0, 0, 0, 0)`},
		growQueue:    {all: `UPDATE odb_queue SET topic = ?, last_seq = ?, messages = ?, postponed = ?, bytes = ?, published = ? WHERE name = ?`},
		countQueue:   {all: `UPDATE odb_queue SET last_seq = ?, messages = ?, postponed = ?, bytes = ? WHERE name = ?`},
		shrinkQueue: {all: `UPDATE odb_queue SET messages = messages - (SELECT COUNT(*)` + messageRange + `),
			bytes = bytes - (SELECT COALESCE(SUM(odb_message.bytes), 0)` + messageRange + `) WHERE name = ?`},
		advanceQueue: {all: `UPDATE odb_queue SET first_seq = COALESCE((SELECT MIN(m.seq) FROM odb_message m WHERE m.queue = ? AND m.seq >= ?), last_seq + 1)
			WHERE name = ?`},
		allQueues: {all: `SELECT q.name, q.topic, q.last_seq, q.messages, q.postponed, q.bytes, q.published,
			(SELECT m.at_us FROM odb_message m WHERE m.queue = q.name AND m.seq = q.first_seq) FROM odb_queue q ORDER BY q.name`},
		queueCounters: {by: map[string]string{
			"sqlite": `SELECT name, topic, last_seq, messages, postponed, bytes, published, NULL FROM odb_queue ORDER BY name`,
		}},
		deleteQueue: {all: `DELETE FROM odb_queue WHERE name = ? AND messages = 0 AND postponed = 0`},

		insertMessage:   {all: insertMessages + `VALUES ` + list(6)},
		insertMessage4:  multiRowOf(few, insertMessages, 6),
		insertMessage16: multiRow(insertMessages, 6),
		messageSizes:    {all: `SELECT seq, bytes FROM odb_message WHERE queue = ? AND seq > ? ORDER BY seq {LIMIT}`},
		readMessages:    {all: `SELECT seq, at_us, attempts, body` + messageRange + ` ORDER BY seq`},
		countAttempts:   {all: `UPDATE odb_message SET attempts = ? WHERE queue = ? AND seq = ?`},
		deleteMessages:  {all: `DELETE` + messageRange},

		insertDelayed:  {all: `INSERT INTO odb_delayed (queue, due_us, seq, bytes, body) VALUES ` + list(5)},
		nextDue:        {all: `SELECT MIN(due_us) FROM odb_delayed WHERE queue = ?`},
		dueMessages:    {all: `SELECT due_us, seq, bytes FROM odb_delayed WHERE queue = ? AND due_us <= ? ORDER BY due_us, seq {LIMIT}`},
		releaseDelayed: {all: insertMessages + `SELECT queue, ?, due_us, 0, bytes, body FROM odb_delayed` + delayedKey},
		deleteDelayed:  {all: `DELETE FROM odb_delayed` + delayedKey},

		findMessageIDs:     {all: `SELECT hash, until_us FROM odb_message_id WHERE hash IN ` + list(1)},
		findMessageIDs4:    {all: `SELECT hash, until_us FROM odb_message_id WHERE hash IN ` + list(few)},
		findMessageIDs64:   {all: `SELECT hash, until_us FROM odb_message_id WHERE hash IN ` + list(many)},
		insertMessageID:    {all: insertIDs + `VALUES ` + list(2)},
		insertMessageID4:   multiRowOf(few, insertIDs, 2),
		insertMessageID16:  multiRow(insertIDs, 2),
		deleteMessageID:    {all: `DELETE FROM odb_message_id WHERE hash = ? AND until_us <= ?`},
		expiredMessageIDs:  {all: `SELECT until_us FROM odb_message_id WHERE until_us <= ? ORDER BY until_us {LIMIT}`},
		deleteExpiredIDs:   {all: `DELETE FROM odb_message_id WHERE until_us <= ?`},
		channelLastChanged: {all: `SELECT MAX(s.at_us) FROM odb_change c JOIN odb_change_set s ON s.rev = c.rev WHERE c.def_id = ?`},
		orphanedQueues: {all: `SELECT q.name FROM odb_queue q WHERE q.messages = 0 AND q.postponed = 0
			AND NOT EXISTS (SELECT d.id FROM odb_definition d WHERE d.id = q.name) ORDER BY q.name`},
		wrongCounters: {all: `SELECT (SELECT COUNT(*) FROM odb_queue q WHERE q.messages <> (SELECT COUNT(*) FROM odb_message m WHERE m.queue = q.name)
				OR q.postponed <> (SELECT COUNT(*) FROM odb_delayed d WHERE d.queue = q.name))
			+ (SELECT COUNT(*) FROM odb_dead_count c WHERE c.letters <> (SELECT COUNT(*) FROM odb_dead_letter l WHERE l.channel = c.channel))
			FROM odb_schema WHERE version = 0`},
		messageCost: {all: `SELECT (SELECT COALESCE(SUM(c.letters), 0) FROM odb_dead_count c), (SELECT COALESCE(SUM(c.bytes), 0) FROM odb_dead_count c),
			(SELECT COUNT(*) FROM odb_message_id), (SELECT COUNT(*) FROM odb_message_id WHERE until_us <= ?) FROM odb_schema WHERE version = 0`},
	}
}

func deadLetterTexts() map[statement]sqlText {
	return map[statement]sqlText{
		lockDeadCount:    locking(`SELECT letters, bytes FROM odb_dead_count WHERE channel = ?`),
		insertDeadCount:  {all: `INSERT INTO odb_dead_count (channel, letters, bytes) VALUES (?, 0, 0)`},
		updateDeadCount:  {all: `UPDATE odb_dead_count SET letters = letters + ?, bytes = bytes + ? WHERE channel = ?`},
		allDeadCounts:    {all: `SELECT channel, letters FROM odb_dead_count WHERE letters > 0`},
		lockDeadLetter:   locking(`SELECT channel, bytes FROM odb_dead_letter WHERE id = ?`),
		insertDeadLetter: {all: `INSERT INTO odb_dead_letter (id, channel, at_us, bytes, summary, body) VALUES ` + list(6)},
		readDeadLetter:   {all: `SELECT channel, at_us, summary, body FROM odb_dead_letter WHERE id = ?`},
		deleteDeadLetter: {all: `DELETE FROM odb_dead_letter WHERE id = ?`},
		allDeadLetters:   {all: letterColumns + letterPage},
		deadLettersOf:    {all: letterColumns + ` channel = ? AND` + letterPage},

		allDeadLettersOldest: {all: letterColumns + oldestLetterPage},
		deadLettersOfOldest:  {all: letterColumns + ` channel = ? AND` + oldestLetterPage},
	}
}

func cursorTexts() map[statement]sqlText {
	const (
		into    = `INSERT INTO odb_cursor (name, entry, at_us, body) `
		replace = ` ON CONFLICT (name, entry) DO UPDATE SET at_us = excluded.at_us, body = excluded.body`
		fence   = `SELECT term FROM odb_lease WHERE name = ? AND holder = ? AND term = ?`
		// The checks of a transaction: its fence, readGate and the schema number. With EXISTS, SQLite would plan a join,
		// and compile the statement again for each execution.
		ifWritable = ` WHERE (` + fence + `) IS NOT NULL AND (SELECT id FROM odb_revision WHERE id = 2) IS NOT NULL
			AND (SELECT MAX(version) FROM odb_schema) >= ?`
	)
	insert := into + `VALUES ` + list(4)
	upsert := insert + replace
	return map[statement]sqlText{
		lockFence:         locking(fence),
		readCursor:        {all: `SELECT entry, body FROM odb_cursor WHERE name = ? AND entry > ? ORDER BY entry {LIMIT}`},
		insertCursorEntry: {all: insert},
		upsertCursorEntry: {by: map[string]string{"sqlite": upsert, "postgres": upsert}},
		upsertFencedEntry: {by: map[string]string{"sqlite": into + `SELECT ?, ?, {NOW}, ?` + ifWritable + replace}},
		deleteCursorEntry: {all: `DELETE FROM odb_cursor WHERE name = ? AND entry = ?`},
		deleteCursor:      {all: `DELETE FROM odb_cursor WHERE name = ?`},
		firstCursor:       {all: `SELECT MIN(name) FROM odb_cursor`},
		nextCursor:        {all: `SELECT MIN(name) FROM odb_cursor WHERE name > ?`},
		cursorLastWritten: {all: `SELECT MAX(at_us) FROM odb_cursor WHERE name = ?`},
	}
}

func payloadTexts() map[statement]sqlText {
	return map[statement]sqlText{
		delayedAfter: {all: `SELECT due_us, seq, bytes FROM odb_delayed WHERE queue = ? AND due_us >= ? AND (due_us > ? OR seq > ?)
			ORDER BY due_us, seq {LIMIT}`},
		readDelayed:        {all: `SELECT body FROM odb_delayed` + delayedKey},
		replaceDelayed:     {all: `UPDATE odb_delayed SET body = ?` + delayedKey + ` AND bytes = ?`},
		replaceMessage:     {all: `UPDATE odb_message SET body = ? WHERE queue = ? AND seq = ? AND bytes = ?`},
		firstDeadLetters:   {all: `SELECT id, bytes FROM odb_dead_letter ORDER BY id {LIMIT}`},
		deadLettersAfter:   {all: `SELECT id, bytes FROM odb_dead_letter WHERE id > ? ORDER BY id {LIMIT}`},
		replaceDeadSummary: {all: `UPDATE odb_dead_letter SET summary = ? WHERE id = ?`},
		replaceDeadBody:    {all: `UPDATE odb_dead_letter SET body = ? WHERE id = ?`},
		lockCursorEntry:    locking(`SELECT body FROM odb_cursor WHERE name = ? AND entry = ?`),
		replaceCursorEntry: {all: `UPDATE odb_cursor SET body = ? WHERE name = ? AND entry = ?`},
	}
}
