package sql

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/hex"
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"
)

// postgresMany sends all rows in one pipeline. on is the connection of a transaction, so the
// unnamed prepared statement also works behind PgBouncer.
func postgresMany(ctx context.Context, on execer, b bound, rows paramRows) (int64, error) {
	return onPostgres(on, func(conn *pgx.Conn) (int64, error) {
		if rows.count == 1 && !slices.ContainsFunc(rows.row(0), needsType) {
			return execTextRow(ctx, conn, b, rows.row(0))
		}
		return pipeline(ctx, conn, b, rows)
	})
}

// onPostgres runs write on the driver's connection of a transaction.
func onPostgres(on execer, write func(*pgx.Conn) (int64, error)) (affected int64, err error) {
	conn, ok := on.(*sql.Conn)
	if !ok {
		return 0, errUnknownConn
	}
	err = conn.Raw(func(inner any) error {
		session, ok := inner.(postgresSession)
		if !ok {
			return errUnknownConn
		}
		affected, err = write(session.Conn.Conn())
		return err
	})
	return affected, err
}

var (
	errUnknownConn = errors.New("the driver returned an unexpected connection type")
	errNoParams    = errors.New("PostgreSQL does not accept parameters in this statement")
)

// prepareRow prepares the unnamed statement, and returns the encoder for its parameters.
func prepareRow(ctx context.Context, conn *pgx.Conn, text string, width int) (*postgresParams, error) {
	statement, err := conn.PgConn().Prepare(ctx, "", text, nil)
	if err != nil {
		return nil, err
	}
	if len(statement.ParamOIDs) != width {
		return nil, errNoParams
	}
	return &postgresParams{types: conn.TypeMap(), oids: statement.ParamOIDs, text: make([]byte, 0, 1024)}, nil
}

func pipeline(ctx context.Context, conn *pgx.Conn, b bound, rows paramRows) (affected int64, err error) {
	params, err := prepareRow(ctx, conn, b.text, rows.width)
	if err != nil {
		return 0, err
	}
	var batch pgconn.Batch
	if err := queueRows(&batch, "", rows, params); err != nil {
		return 0, err
	}
	affected, done, err := execPipeline(ctx, conn, &batch, b)
	if err != nil {
		return 0, &rowError{done, err}
	}
	return affected, nil
}

// execTextRow is like [pipeline] for a row in which no value [needsType]. It sends the row together with the statement,
// which saves a round trip.
func execTextRow(ctx context.Context, conn *pgx.Conn, b bound, row []any) (affected int64, err error) {
	params := postgresParams{text: make([]byte, 0, 256)}
	if err := params.encode(row); err != nil {
		return 0, &rowError{0, err}
	}
	p := conn.PgConn().StartPipeline(ctx)
	defer func() { err = cmp.Or(err, p.Close()) }()
	p.SendPrepare("", b.text, nil)
	p.SendQueryPrepared("", params.values, params.formats, nil)
	if err := p.Sync(); err != nil {
		return 0, err
	}
	prepared, err := p.GetResults()
	if err != nil {
		return 0, err
	}
	if statement, ok := prepared.(*pgconn.StatementDescription); !ok || len(statement.ParamOIDs) != len(row) {
		return 0, errNoParams
	}
	var tag pgconn.CommandTag
	executed, err := p.GetResults()
	if result, ok := executed.(*pgconn.ResultReader); ok {
		tag, err = result.Close()
	}
	if err != nil {
		return 0, &rowError{0, err}
	}
	return b.count(tag.RowsAffected()), nil
}

// needsType reports whether [postgresParams.encode] needs the type of a value's parameter.
func needsType(value any) bool {
	switch v := value.(type) {
	case nil, bool, int64, decimal:
		return false
	case string:
		_, isTime := zonedTime(v)
		return isTime
	}
	return true
}

// queueRows adds an execution of the unnamed statement for each row. With a text, it prepares that statement first.
func queueRows(batch *pgconn.Batch, text string, rows paramRows, params *postgresParams) error {
	params.preferText = false
	for i := range rows.count {
		if err := params.encode(rows.row(i)); err != nil {
			return &rowError{i, err}
		}
		if i == 0 && text != "" {
			batch.ExecParams(text, params.values, params.oids, params.formats, nil)
		} else {
			batch.ExecPrepared("", params.values, params.formats, nil)
		}
	}
	return nil
}

// execPipeline stops at the first error. done is the number of statements that have succeeded.
func execPipeline(ctx context.Context, conn *pgx.Conn, batch *pgconn.Batch, b bound) (affected int64, done int, err error) {
	results := conn.PgConn().ExecBatch(ctx, batch)
	for results.NextResult() {
		tag, err := results.ResultReader().Close()
		if err != nil {
			break // Close returns it too
		}
		affected += b.count(tag.RowsAffected())
		done++
	}
	return affected, done, results.Close()
}

// postgresParams encodes the parameters of one row as [bindPostgres] and the driver would, but
// without allocations for the values that are sent as text.
type postgresParams struct {
	types      *pgtype.Map
	oids       []uint32
	preferText bool // for the elements of array literals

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
		if typed != nil && (!p.preferText || !p.appendText(typed, p.oids[i])) {
			if err := p.builder.Build(p.types, &pgconn.StatementDescription{ParamOIDs: p.oids[i : i+1]}, []any{typed}); err != nil {
				return err
			}
			p.text, format = append(p.text, p.builder.ParamValues[0]...), p.builder.ParamFormats[0]
		}
		p.values, p.formats = append(p.values, p.text[from:]), append(p.formats, format)
	}
	return nil
}

// appendText appends the text that means the same as the driver's binary form of a time or of bytes.
// It returns false for other values.
func (p *postgresParams) appendText(value any, oid uint32) bool {
	const clock = "15:04:05.999999"
	t, isTime := value.(timeText)
	data, isBytes := value.([]byte)
	switch {
	case isBytes && oid == pgtype.ByteaOID:
		p.text = hex.AppendEncode(append(p.text, `\x`...), data)
	case !isTime || t.at.Year() <= 1: // earlier years have another notation
		return false
	case oid == pgtype.TimestampOID || oid == pgtype.TimestamptzOID:
		p.text = t.at.UTC().AppendFormat(p.text, time.DateOnly+" "+clock+"Z07")
	case oid == pgtype.DateOID:
		p.text = t.at.AppendFormat(p.text, time.DateOnly)
	case oid == pgtype.TimeOID:
		p.text = t.at.AppendFormat(p.text, clock)
	default:
		return false
	}
	return true
}
