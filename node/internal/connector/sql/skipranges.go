package sql

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// A rangeWriter writes the ranges of one [skippingWrite], with as few round trips as its database permits.
type rangeWriter interface {
	// maxSingles is the number of records for which one statement per row is cheaper than a bisection.
	// It is 0 if rows cannot be combined.
	maxSingles() int
	// write sets the savepoint first, unless a failure would leave nothing behind. Without combine,
	// the error of a row is a [*rowError].
	write(ctx context.Context, on execer, w *tableWrite, combine bool, sp *savepoint) (affected int64, err error)
}

const skipSavepoint = "SAVEPOINT signalbox_skip"

// savepoint undoes the ranges that fail. After a rollback, it serves the next range too.
type savepoint struct {
	exists  bool
	current bool // no range was written since it was set
}

// pending returns the statements that make it current. Call markSet after they have succeeded.
func (p *savepoint) pending() []string {
	switch {
	case p.current:
		return nil
	case p.exists:
		return []string{"RELEASE " + skipSavepoint, skipSavepoint}
	}
	return []string{skipSavepoint}
}

func (p *savepoint) markSet() { p.exists, p.current = true, true }

func (p *savepoint) set(ctx context.Context, on execer) error {
	for _, text := range p.pending() {
		if _, err := on.ExecContext(ctx, text); err != nil {
			return err
		}
	}
	p.markSet()
	return nil
}

// keep retains the range that was just written.
func (p *savepoint) keep() { p.current = false }

// undo rolls back a failed range, if the savepoint was set for it.
func (p *savepoint) undo(ctx context.Context, on execer) (err error) {
	if p.current {
		_, err = on.ExecContext(ctx, "ROLLBACK TO "+skipSavepoint)
	}
	return err
}

func (p *savepoint) release(ctx context.Context, on execer) (err error) {
	if p.exists {
		_, err = on.ExecContext(ctx, "RELEASE "+skipSavepoint)
	}
	return err
}

// rowRanges writes one statement per row.
type rowRanges struct{ link *link }

func (rowRanges) maxSingles() int { return 0 }

func (r rowRanges) write(ctx context.Context, on execer, w *tableWrite, _ bool, sp *savepoint) (int64, error) {
	if err := sp.set(ctx, on); err != nil {
		return 0, err
	}
	return r.link.runRows(ctx, on, w.bound, w.params, w.rows)
}

// mysqlRanges needs no savepoint for a single statement, because InnoDB undoes it if it fails.
type mysqlRanges struct {
	combiner *mysqlCombiner
	parts    writeParts
}

func (c *mysqlCombiner) ranges(parts writeParts) rangeWriter { return mysqlRanges{c, parts} }

func (mysqlRanges) maxSingles() int { return 1 }

func (r mysqlRanges) write(ctx context.Context, on execer, w *tableWrite, combine bool, sp *savepoint) (int64, error) {
	link := r.combiner.link
	if !combine && w.rows.count == 1 {
		return link.runRows(ctx, on, w.bound, w.params, w.rows)
	}
	if !combine {
		return rowRanges{link}.write(ctx, on, w, false, sp)
	}
	statements, err := r.combiner.statements(ctx, on, w, r.parts)
	if err == nil && len(statements) > 1 {
		err = sp.set(ctx, on)
	}
	if err != nil {
		return 0, err
	}
	return execCombined(ctx, on, statements)
}

// postgresRanges sends the savepoint and the range in one pipeline.
type postgresRanges struct {
	combiner *postgresCombiner
	parts    writeParts
	params   *postgresParams // nil before the first range
}

func (c *postgresCombiner) ranges(parts writeParts) rangeWriter {
	return &postgresRanges{combiner: c, parts: parts}
}

func (*postgresRanges) maxSingles() int { return minRowsPerStatement }

func (r *postgresRanges) write(ctx context.Context, on execer, w *tableWrite, combine bool, sp *savepoint) (int64, error) {
	return onPostgres(on, func(conn *pgx.Conn) (affected int64, err error) {
		if r.params == nil {
			if r.params, err = prepareRow(ctx, conn, w.text, w.rows.width); err != nil {
				return 0, err
			}
		}
		var batch pgconn.Batch
		pending := sp.pending()
		for _, text := range pending {
			batch.ExecParams(text, nil, nil, nil, nil)
		}
		if combine {
			err = r.combiner.queue(&batch, w, r.parts, r.params)
		} else {
			err = queueRows(&batch, w.text, w.rows, r.params)
		}
		if err != nil {
			return 0, err
		}
		affected, done, err := execPipeline(ctx, conn, &batch, bound{})
		if done < len(pending) {
			return 0, err
		}
		sp.markSet()
		if err != nil && !combine {
			return 0, &rowError{done - len(pending), err}
		}
		return affected, err
	})
}
