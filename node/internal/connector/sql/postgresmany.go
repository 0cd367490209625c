package sql

import (
	"context"
	"database/sql"
	"errors"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// postgresMany sends all rows in one pipeline. on is the connection of a transaction, so the
// unnamed prepared statement also works behind PgBouncer.
func postgresMany(ctx context.Context, on execer, text string, rows paramRows) (affected int64, err error) {
	conn, ok := on.(*sql.Conn)
	if !ok {
		return 0, errUnknownConn
	}
	err = conn.Raw(func(inner any) error {
		session, ok := inner.(postgresSession)
		if !ok {
			return errUnknownConn
		}
		affected, err = pipeline(ctx, session.Conn.Conn(), text, rows)
		return err
	})
	return affected, err
}

var errUnknownConn = errors.New("the driver returned an unexpected connection type")

func pipeline(ctx context.Context, conn *pgx.Conn, text string, rows paramRows) (affected int64, err error) {
	statement, err := conn.PgConn().Prepare(ctx, "", text, nil)
	if err != nil {
		return 0, err
	}
	var batch pgconn.Batch
	var params pgx.ExtendedQueryBuilder
	for i := range rows.count {
		if err := params.Build(conn.TypeMap(), statement, rows.row(i)); err != nil {
			return 0, &rowError{i, err}
		}
		batch.ExecPrepared("", params.ParamValues, params.ParamFormats, nil)
	}
	results, done := conn.PgConn().ExecBatch(ctx, &batch), 0
	for results.NextResult() {
		tag, err := results.ResultReader().Close()
		if err != nil {
			break // Close returns it too
		}
		affected += tag.RowsAffected()
		done++
	}
	if err := results.Close(); err != nil {
		return 0, &rowError{done, err}
	}
	return affected, nil
}
