package sql

import (
	"context"
	"encoding/json"
	"slices"
	"strconv"

	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
)

// positional is the result of sql.run.
type positional struct {
	resultSet
	types   []string
	changed execResult
}

func runAny(ctx context.Context, l *link, c *service.Call, a *queryArgs) (json.RawMessage, error) {
	var r positional
	st := a.of(c)
	err := l.one(ctx, st, func(ctx context.Context, on execer, b bound) (err error) {
		if l.mayReturnRows(b) {
			r, err = l.queryPositional(ctx, on, b, l.rowLimit(st.MaxRows))
		} else {
			r.changed, err = l.run(ctx, on, b)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return r.json(), nil
}

// mayReturnRows chooses between the drivers' two methods: one returns rows, the other the number
// of affected rows.
func (s *link) mayReturnRows(b bound) bool {
	if s.spec.Driver == "oracle" { // RETURNING needs output parameters there
		return b.selects()
	}
	if s.spec.Driver == "sqlserver" && slices.Contains([]string{"CREATE", "ALTER", "DROP", "SET"}, b.keyword) {
		return b.returning // a query has its own scope, with which temporary tables and settings would end
	}
	return !b.savepoint && (!b.modifies() || b.returning)
}

func (s *link) queryPositional(ctx context.Context, on execer, b bound, maxRows int) (r positional, err error) {
	err = s.fitted(ctx, on, b, func(values []any) error {
		rows, err := on.QueryContext(ctx, b.text, values...)
		if err != nil {
			return err
		}
		defer rows.Close()
		scanner, err := scanRows(rows, s.dialect.value)
		if err != nil {
			return err
		}
		r.types = scanner.types
		r.resultSet, err = scanner.all(maxRows)
		return err
	})
	if b.modifies() {
		r.changed.Affected = int64(len(r.Rows))
	}
	return r, err
}

// json writes {"columns": [{name, type}…], "rows": [[…]…], "affected": n, "last_id": n | null}.
func (r positional) json() json.RawMessage {
	b := []byte(`{"columns":[`)
	for i, name := range r.Columns {
		if i > 0 {
			b = append(b, ',')
		}
		b = ordered.AppendText(append(b, `{"name":`...), name)
		b = append(ordered.AppendText(append(b, `,"type":`...), r.types[i]), '}')
	}
	b = append(b, `],"rows":[`...)
	for i, row := range r.Rows {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(b, '[')
		for j, v := range row {
			if j > 0 {
				b = append(b, ',')
			}
			b = appendExact(b, v)
		}
		b = append(b, ']')
	}
	b = appendExact(append(b, `],"affected":`...), r.changed.Affected)
	if r.changed.LastID == nil {
		return append(b, `,"last_id":null}`...)
	}
	return append(appendExact(append(b, `,"last_id":`...), *r.changed.LastID), '}')
}

// appendExact is like appendValue, but writes every integer as a number.
func appendExact(b []byte, v any) []byte {
	switch v := v.(type) {
	case int64:
		return strconv.AppendInt(b, v, 10)
	case uint64:
		return strconv.AppendUint(b, v, 10)
	}
	return appendValue(b, v)
}
