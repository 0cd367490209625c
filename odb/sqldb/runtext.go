package sqldb

import "strings"

// runsAtOnce is how many rows one statement writes where each takes a round trip.
const runsAtOnce = 32

// runStates is how many states a run can have.
const runStates = 9

// What a run is planned as, and what becomes of it.
const (
	plannedColumns = `id, job, name, own, planned_us, origin, maker, after_run, payload`
	changedColumns = `state, reason, term, attempt, node, claimed_us, started_us, finished_us, cid, service, version, out_bytes, out_end`
)

const selectRuns = `SELECT ` + plannedColumns + `, ` + changedColumns + ` FROM odb_run`

func insertRunText(rows int) string {
	columns := plannedColumns + `, ` + changedColumns
	values := list(1 + strings.Count(columns, ","))
	return `INSERT INTO odb_run (` + columns + `) VALUES ` + values + strings.Repeat(`, `+values, rows-1)
}

func changeRunText() string {
	return `UPDATE odb_run SET ` + strings.ReplaceAll(changedColumns, `,`, ` = ?,`) + ` = ? WHERE id = ?`
}

// replaceText makes an insert change the rows that are there, on MySQL.
func replaceText() string {
	var sets []string
	for column := range strings.SplitSeq(changedColumns, ", ") {
		sets = append(sets, column+" = VALUES("+column+")")
	}
	return ` ON DUPLICATE KEY UPDATE ` + strings.Join(sets, ", ")
}

// endedBefore selects expired runs. The last condition is the opposite of [odb.Run.Undecided]; a [runExpiry] is bound to it.
const endedBefore = ` WHERE planned_us < ? AND finished_us < ? AND state NOT IN ('planned', 'claimed', 'started')
		AND (1 = ? OR state <> 'unknown' OR attempt = 0 OR own = 1)`

// runExpiry says which finished runs expire.
type runExpiry int

const (
	decidedRuns runExpiry = 0 // those that do not wait for an operator
	allRuns     runExpiry = 1
)

// The order of a list of runs, from the one after a planned instant and an id.
const (
	newestRuns = `(planned_us < ? OR id < ?) ORDER BY planned_us DESC, id DESC {LIMIT}`
	oldestRuns = `(planned_us > ? OR id > ?) ORDER BY planned_us, id {LIMIT}`
)

// runsText lists runs. A filter that is off is bound to 1 and a text that does not count.
func runsText(filter, order string) string {
	return selectRuns + ` WHERE ` + filter + `planned_us >= ? AND planned_us <= ?
		AND own >= ? AND own <= ? AND (1 = ? OR origin = ?) AND (1 = ? OR state IN ` + list(runStates) + `) AND ` + order
}
