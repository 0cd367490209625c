package sql

import (
	"context"
	"database/sql"
	"errors"
	"strconv"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"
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
	if len(statement.ParamOIDs) != rows.width {
		return 0, errors.New("PostgreSQL does not accept parameters in this statement")
	}
	var batch pgconn.Batch
	params := postgresParams{types: conn.TypeMap(), oids: statement.ParamOIDs, text: make([]byte, 0, 1024)}
	for i := range rows.count {
		if err := params.encode(rows.row(i)); err != nil {
			return 0, &rowError{i, err}
		}
		batch.ExecPrepared("", params.values, params.formats, nil)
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

// postgresParams encodes the parameters of one row as [bindPostgres] and the driver would, but
// without allocations for the values that are sent as text.
type postgresParams struct {
	types *pgtype.Map
	oids  []uint32

	values  [][]byte
	formats []int16
	text    []byte // backs values; never nil, because a nil value is NULL
	builder pgx.ExtendedQueryBuilder
}

func (p *postgresParams) encode(row []any) error {
	p.values, p.formats, p.text = p.values[:0], p.formats[:0], p.text[:0]
	for i, value := range row {
		from, format := len(p.text), int16(pgx.TextFormatCode)
		var typed any // a value whose encoding depends on the parameter's type
		switch v := value.(type) {
		case nil:
			p.values, p.formats = append(p.values, nil), append(p.formats, format)
			continue
		case bool:
			p.text = strconv.AppendBool(p.text, v)
		case int64:
			p.text = strconv.AppendInt(p.text, v, 10)
		case decimal:
			p.text = append(p.text, v.plain()...)
		case string:
			if t, ok := zonedTime(v); ok {
				typed = t
			} else {
				p.text = append(p.text, v...)
			}
		default:
			typed = v
		}
		if typed != nil {
			if err := p.builder.Build(p.types, &pgconn.StatementDescription{ParamOIDs: p.oids[i : i+1]}, []any{typed}); err != nil {
				return err
			}
			p.text, format = append(p.text, p.builder.ParamValues[0]...), p.builder.ParamFormats[0]
		}
		p.values, p.formats = append(p.values, p.text[from:]), append(p.formats, format)
	}
	return nil
}
