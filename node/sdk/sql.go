package sdk

import (
	"iter"
	"maps"
	"reflect"
	"regexp"
)

// Statement is one SQL statement with named parameters (:name). A parameter that is
// a text of RFC 3339 is the same instant in every column for times. A slice other than
// []byte is a list for IN (:name); an empty or nil list matches no row, and every row with NOT IN.
type Statement struct {
	SQL    string         `json:"sql"`
	Params map[string]any `json:"params,omitempty"`
}

// Row is one row of a query by column name. Numbers beyond 2^53, decimals and
// times are texts, and so are the JSON columns of MariaDB.
type Row map[string]any

// SQLQuery returns the rows of a query on the outgoing SQL connection of that name.
func (c *Ctx) SQLQuery(connection, sql string, params map[string]any) ([]Row, error) {
	return sqlTarget{c, connection, ""}.query(sql, params)
}

// SQLExec runs a statement and returns the number of rows that it changed.
func (c *Ctx) SQLExec(connection, sql string, params map[string]any) (int64, error) {
	return sqlTarget{c, connection, ""}.exec(sql, params)
}

// SQLExecMany runs a statement once for each set of parameters, atomically, and returns the number
// of rows that it changed. An error has the index of the failed row in the detail "row".
func (c *Ctx) SQLExecMany(connection, sql string, rows []map[string]any) (int64, error) {
	return sqlTarget{c, connection, ""}.execMany(sql, rows)
}

// SQLBatches iterates over a result of any size in batches of at most size rows; 0 means 1,000.
// An error ends the iteration. The query is closed when the loop ends, and the loop may run other
// statements.
func (c *Ctx) SQLBatches(connection, sql string, params map[string]any, size int) iter.Seq2[[]Row, error] {
	return sqlTarget{c, connection, ""}.batches(sql, params, size)
}

// SQLTransaction runs statements as one transaction: all or none.
func (c *Ctx) SQLTransaction(connection string, statements ...Statement) error {
	listed := make([]Statement, len(statements))
	for i, s := range statements {
		listed[i] = Statement{s.SQL, withEmptyLists(s.SQL, s.Params)}
	}
	return c.Host("sql.transaction", map[string]any{"connection": connection, "statements": listed}, nil)
}

// SQLTransact runs work in a transaction. It commits if work returns nil, and rolls back if work
// returns an error or panics, or the call reaches its deadline. Until then, the call must use tx
// instead of the connection. It is never retried.
func (c *Ctx) SQLTransact(connection string, work func(tx *Tx) error) error {
	var begun struct {
		Transaction string `json:"transaction"`
	}
	if err := c.Host("sql.begin", map[string]any{"connection": connection, "scoped": true}, &begun); err != nil {
		return err
	}
	end := map[string]any{"connection": connection, "transaction": begun.Transaction}
	succeeded := false
	defer func() {
		if !succeeded {
			_ = c.Host("sql.rollback", end, nil) //nolint:errcheck // the node rolls back when the call ends
		}
	}()
	if err := work(&Tx{sqlTarget{c, connection, begun.Transaction}}); err != nil {
		return err
	}
	succeeded = true
	return c.Host("sql.commit", end, nil)
}

// Tx is the transaction of [Ctx.SQLTransact]. It is valid until work returns.
type Tx struct{ target sqlTarget }

// Query is like [Ctx.SQLQuery].
func (t *Tx) Query(sql string, params map[string]any) ([]Row, error) {
	return t.target.query(sql, params)
}

// One returns the only row of a query, or nil. A second row is an error.
func (t *Tx) One(sql string, params map[string]any) (Row, error) {
	var row Row
	err := t.target.ctx.Host("sql.one", t.target.statement(sql, params), &row)
	return row, err
}

// Exec is like [Ctx.SQLExec].
func (t *Tx) Exec(sql string, params map[string]any) (int64, error) {
	return t.target.exec(sql, params)
}

// ExecMany is like [Ctx.SQLExecMany]. After an error from the database, the transaction cannot commit.
func (t *Tx) ExecMany(sql string, rows []map[string]any) (int64, error) {
	return t.target.execMany(sql, rows)
}

// Batches is like [Ctx.SQLBatches].
func (t *Tx) Batches(sql string, params map[string]any, size int) iter.Seq2[[]Row, error] {
	return t.target.batches(sql, params, size)
}

// sqlTarget is the connection of a statement, and its transaction if it has one.
type sqlTarget struct {
	ctx                     *Ctx
	connection, transaction string
}

func (t sqlTarget) args(sql, key string, value any) map[string]any {
	args := map[string]any{"connection": t.connection, "sql": sql, key: value}
	if t.transaction != "" {
		args["transaction"] = t.transaction
	}
	return args
}

func (t sqlTarget) statement(sql string, params map[string]any) map[string]any {
	return t.args(sql, "params", withEmptyLists(sql, params))
}

func (t sqlTarget) query(sql string, params map[string]any) ([]Row, error) {
	var out struct {
		Rows []Row `json:"rows"`
	}
	err := t.ctx.Host("sql.query", t.statement(sql, params), &out)
	return out.Rows, err
}

func (t sqlTarget) exec(sql string, params map[string]any) (int64, error) {
	return t.change("sql.exec", t.statement(sql, params))
}

func (t sqlTarget) execMany(sql string, rows []map[string]any) (int64, error) {
	if rows == nil {
		rows = []map[string]any{}
	}
	return t.change("sql.execMany", t.args(sql, "rows", rows))
}

func (t sqlTarget) change(op string, args map[string]any) (int64, error) {
	var out struct {
		Affected int64 `json:"affected"`
	}
	err := t.ctx.Host(op, args, &out)
	return out.Affected, err
}

func (t sqlTarget) batches(sql string, params map[string]any, size int) iter.Seq2[[]Row, error] {
	return func(yield func([]Row, error) bool) {
		op, args, open := "sql.open", t.statement(sql, params), false
		if size != 0 {
			args["size"] = size
		}
		defer func() {
			if open {
				_ = t.ctx.Host("sql.close", args, nil) //nolint:errcheck // the node closes it when the call ends
			}
		}()
		for {
			var batch struct {
				Cursor string `json:"cursor"`
				Rows   []Row  `json:"rows"`
			}
			if err := t.ctx.Host(op, args, &batch); err != nil {
				yield(nil, err)
				return
			}
			op, args, open = "sql.fetch", map[string]any{"connection": t.connection, "cursor": batch.Cursor}, batch.Cursor != ""
			if len(batch.Rows) > 0 && !yield(batch.Rows, nil) || !open {
				return
			}
		}
	}
}

var listParam = regexp.MustCompile(`(?i)\bin\s*\(\s*:([\pL\w]+)\s*\)`)

// withEmptyLists replaces the nil slices of IN (:name), which would be encoded as NULL.
func withEmptyLists(sql string, params map[string]any) map[string]any {
	for name, value := range params {
		v := reflect.ValueOf(value)
		if v.Kind() != reflect.Slice || !v.IsNil() || v.Type().Elem().Kind() == reflect.Uint8 {
			continue
		}
		for _, match := range listParam.FindAllStringSubmatch(sql, -1) {
			if match[1] == name {
				params = maps.Clone(params)
				params[name] = []any{}
			}
		}
	}
	return params
}
