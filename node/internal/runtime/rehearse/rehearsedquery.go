package rehearse

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"strings"

	"signalbox.internal/node/library/sqleffect"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/rehearsalapi"
)

// defaultBatch is the number of rows that a cursor returns at a time, unless the code sets another.
const defaultBatch = 1000

var errTooManyRows = errors.New("the rows exceed the limit")

// querying treats a statement that is not only a query as the first write. It serves cursors from the retained rows.
func querying(read interceptor) interceptor {
	return func(ctx context.Context, o *observedCall, r request) (any, error) {
		var in struct {
			SQL  string
			Size int
		}
		if json.Unmarshal(r.args, &in) != nil || sqleffect.TextChanges(in.SQL) {
			return firstWrite(ctx, o, r)
		}
		r.args = without(r.args, "transaction", "size")
		result, err := read(ctx, o, r)
		if sqlStateOf(err) == "25006" { // a function has tried to write in the read-only transaction
			return firstWrite(ctx, o, r)
		}
		if err != nil || r.operation != "sql.open" {
			return result, err
		}
		rows, _ := result.(json.RawMessage)
		return o.openCursor(rows, cmp.Or(max(in.Size, 0), defaultBatch))
	}
}

// openCursor returns the first batch of a list of rows.
func (o *observedCall) openCursor(rows json.RawMessage, size int) (any, error) {
	held := len(rows)
	for _, open := range o.cursors {
		held += open.bytes
	}
	if held > maxResponses {
		return nil, o.skip(rehearsalapi.ReasonTooLarge, "")
	}
	c := &cursor{size: size, bytes: len(rows)}
	if err := json.Unmarshal(rows, &c.rows); err != nil {
		return nil, err
	}
	if o.cursors == nil {
		o.cursors = map[string]*cursor{}
	}
	o.opened++
	return o.nextBatch(strconv.Itoa(o.opened), c), nil
}

// cursor has the rows that the code has not fetched yet.
type cursor struct {
	rows  []json.RawMessage
	size  int // rows of a batch
	bytes int
}

// batch is the result of sql.open and sql.fetch.
type batch struct {
	Cursor *string           `json:"cursor"` // nil in the last batch
	Rows   []json.RawMessage `json:"rows"`
}

func (o *observedCall) nextBatch(id string, c *cursor) batch {
	if len(c.rows) <= c.size {
		delete(o.cursors, id)
		return batch{Rows: c.rows}
	}
	rows := c.rows[:c.size]
	c.rows, o.cursors[id] = c.rows[c.size:], c
	return batch{&id, rows}
}

func fetchRows(_ context.Context, o *observedCall, r request) (any, error) {
	var in struct{ Cursor string }
	if json.Unmarshal(r.args, &in) != nil || o.cursors[in.Cursor] == nil {
		return nil, service.Errorf(http.StatusInternalServerError, service.CodeArguments, "sql.fetch: the cursor is not open")
	}
	return o.nextBatch(in.Cursor, o.cursors[in.Cursor]), nil
}

// closeCursor releases the rows that the code has not fetched.
func closeCursor(_ context.Context, o *observedCall, r request) (any, error) {
	var in struct{ Cursor string }
	err := json.Unmarshal(r.args, &in)
	delete(o.cursors, in.Cursor)
	return nil, err
}

// queryOnce runs a query under the rules of a preview, and then frees its connection. For sql.open, it returns
// the list of all rows, which may have up to limit bytes.
func (r *reader) queryOnce(ctx context.Context, q request, limit int) (json.RawMessage, error) {
	defer func() {
		for connection, id := range r.transactions {
			args := map[string]string{"connection": connection, "transaction": id}
			_ = r.call(ctx, q.call, "sql.rollback", args, new(any)) // the end of the call also rolls back
		}
	}()
	text, err := r.query(ctx, q.call, q.operation, q.args)
	if err != nil || q.operation != "sql.open" {
		return text, err
	}
	var rows []string
	for {
		var b batch
		if err := json.Unmarshal(text, &b); err != nil {
			return nil, err
		}
		for _, row := range b.Rows {
			rows = append(rows, string(row))
		}
		if limit -= len(text); limit < 0 {
			return nil, errTooManyRows
		}
		if b.Cursor == nil {
			return json.RawMessage("[" + strings.Join(rows, ",") + "]"), nil
		}
		if err := r.call(ctx, q.call, "sql.fetch", map[string]string{"connection": subjectOf(q.args), "cursor": *b.Cursor}, &text); err != nil {
			return nil, err
		}
	}
}

// sqlStateOf returns the SQLSTATE of a database's error, or "".
func sqlStateOf(err error) string {
	var details struct{ SQLState string }
	if e := service.AsError(err); e == nil || e.Code != service.CodeSQL || json.Unmarshal(encode(e.Details), &details) != nil {
		return ""
	}
	return details.SQLState
}
