package sqldb

import (
	"context"
	"database/sql"
	"fmt"
	"slices"

	"signalbox.internal/odb"
)

// migration is a step with its row in the journal.
type migration struct {
	step
	row    int
	schema int // that it belongs to
}

// migrations returns the steps in the order in which they run. A step's row is its schema.
//
// Schemas 36 and 37 consist of several statements. Stored journals have these under the rows -1 to
// -15, and can have them without the rows 36 and 37, so each row is a migration of its own.
func migrations(steps []step) []migration {
	parts := map[int][]step{durableSchema: durableSteps(), workflowSchema: workflowSteps()}
	var all []migration
	partRow := 0
	for i, s := range steps {
		schema := i + 1
		for _, part := range parts[schema] {
			partRow--
			all = append(all, migration{part, partRow, schema})
		}
		all = append(all, migration{s, schema, schema})
	}
	return all
}

// journalRows is the range of a journal's rows, which has no gaps. It is zero for a database without tables.
type journalRows struct{ lowest, schema int }

// readJournal reads the journal of a database that may have no tables.
func readJournal(ctx context.Context, db *sql.DB, d *dialect) (journalRows, error) {
	var j journalRows
	there, err := d.hasJournal(ctx, db)
	if there {
		err = j.read(ctx, db, d)
	}
	return j, d.typed(ctx, "read schema", "", err)
}

func (j *journalRows) read(ctx context.Context, s session, d *dialect) error {
	if err := s.QueryRowContext(ctx, d.statement(journalRange)).Scan(&j.lowest, &j.schema); err != nil {
		return fmt.Errorf("read journal: %w", err)
	}
	return nil
}

// pending returns the migrations that the journal lacks, or [odb.SchemaTooNew].
func (j *journalRows) pending(steps []step) ([]migration, error) {
	if j.schema > len(steps) {
		return nil, &odb.Error{Kind: odb.Conflict, Err: &odb.SchemaTooNew{At: j.schema, Supported: len(steps)}}
	}
	return slices.DeleteFunc(migrations(steps), func(m migration) bool { return j.lowest <= m.row && m.row <= j.schema }), nil
}

// changesTables reports whether migrations do more than record a schema. If not, the database is usable without them.
func changesTables(pending []migration) bool {
	return slices.ContainsFunc(pending, func(m migration) bool { return m.text != "" })
}
