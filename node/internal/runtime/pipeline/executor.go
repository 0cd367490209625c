package pipeline

import (
	"fmt"
	"iter"
	"net/http"

	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// executor implements [Executor] with the host operations of SQL connections.
type executor struct {
	do                      Host
	connection, transaction string
	parser                  value.Parser
}

// Target implements [Executor].
func (e *executor) Target() (connection, transaction string) { return e.connection, e.transaction }

// encode returns the JSON of the target and of further arguments.
func (e *executor) encode(args *value.Object) []byte {
	target := value.Of("connection", e.connection)
	if e.transaction != "" {
		target = target.With("transaction", e.transaction)
	}
	return value.Append(nil, target.Merge(args))
}

func (e *executor) run(op string, args *value.Object) (any, error) {
	if err := e.checkParams(args.Get("params"), -1); err != nil {
		return nil, err
	}
	return e.parse(e.do(op, e.encode(args)))
}

func (e *executor) parse(result []byte, err error) (any, error) {
	if err != nil {
		return nil, err
	}
	return e.parser.Parse(string(result))
}

// checkParams fails for the results of a script that JSON would silently turn into NULL.
func (e *executor) checkParams(params any, row int) error {
	o := value.AsObject(params)
	for i, v := range o.Values() {
		name := "an invalid Date"
		if n, ok := v.(value.Number); ok && !n.IsFinite() {
			name = string(n)
		} else if date, _ := v.(value.Date); date != value.InvalidDate {
			continue
		}
		failure := service.Errorf(http.StatusInternalServerError, service.CodeArguments,
			"%s: the parameter :%s is %s; use null for a missing value", e.connection, o.Keys()[i], name)
		failure.Details = value.Of("connection", e.connection)
		if row >= 0 {
			failure.Message += fmt.Sprintf(" (row at index %d)", row)
			failure.Details = value.Of("connection", e.connection, "row", row)
		}
		return failure
	}
	return nil
}

// Query implements [Executor].
func (e *executor) Query(sql string, params *value.Object) ([]any, error) {
	result, err := e.run("sql.query", value.Of("sql", sql, "params", params))
	return value.AsList(value.Get(result, "rows")), err
}

// One implements [Executor].
func (e *executor) One(sql string, params *value.Object) (*value.Object, error) {
	result, err := e.run("sql.one", value.Of("sql", sql, "params", params))
	return value.AsObject(result), err
}

// Exec implements [Executor].
func (e *executor) Exec(sql string, params *value.Object) (int, error) {
	result, err := e.run("sql.exec", value.Of("sql", sql, "params", params))
	return value.AsInt(value.Get(result, "affected")), err
}

// ExecMany implements [Executor].
func (e *executor) ExecMany(sql string, rows []any, options ManyOptions) (many ManyResult, err error) {
	for i, row := range rows {
		if err := e.checkParams(row, i); err != nil {
			return many, err
		}
	}
	args := value.Of("table", options.Table)
	if options.Records != nil {
		args = args.With("records", value.From(options.Records))
	}
	if len(options.Limits) > 0 {
		args = args.With("limits", options.Limits)
	}
	result, err := e.do("sql.execMany", e.encode(args.With("sql", sql).With("rows", rows)))
	if err != nil {
		return many, err
	}
	err = value.Unmarshal(result, &many)
	return many, err
}

// Select implements [Executor].
func (e *executor) Select(sql string, params *value.Object, options SelectOptions) iter.Seq2[[]any, error] {
	var bound value.Builder
	for name, v := range params.All() {
		bound.Set(name, value.Or(v, value.Null))
	}
	args := value.Of("sql", sql, "params", bound.Object(), "local_times", true)
	if options.Size > 0 {
		args = args.With("size", value.Int(options.Size))
	}
	if options.Numbers != nil {
		args = args.With("numbers", value.Strings(options.Numbers))
	}
	return func(yield func([]any, error) bool) {
		result, err := e.run("sql.open", args)
		for err == nil {
			rows, cursor := value.AsList(value.Get(result, "rows")), value.AsString(value.Get(result, "cursor"))
			wantsMore := len(rows) == 0 || yield(rows, nil)
			if cursor == "" {
				return
			}
			next := value.Append(nil, value.Of("connection", e.connection, "cursor", cursor))
			if wantsMore {
				result, err = e.parse(e.do("sql.fetch", next))
			}
			if !wantsMore || err != nil {
				_, _ = e.do("sql.close", next) //nolint:errcheck // the node repeats it when the call ends
			}
			if !wantsMore {
				return
			}
		}
		yield(nil, err)
	}
}
