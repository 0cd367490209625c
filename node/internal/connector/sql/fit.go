package sql

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"
)

// fitter gives times the form that their columns want, for databases that do not
// read RFC 3339 and do not tell what a parameter is for: MySQL, Oracle and SQL Server. It
// looks the columns up in the database, once a statement.
type fitter struct {
	lexis lexis
	// read accepts the texts that must be fitted.
	read func(string) (timeText, bool)
	// lookUp returns the catalog's type for each parameter, from the results of [tokensOf].
	lookUp func(ctx context.Context, on execer, words, written []string) ([]string, error)
	// form gives a time the form of a column's type: itself where that takes texts.
	form func(t timeText, typeName string) any
	// adapt, if set, replaces read and form. It is called for every string and NULL. The type
	// of an unknown column is empty or missing.
	adapt func(i int, values []any, types []string) (any, error)
	// refused tells of an error which time was refused, and the type that was wanted;
	// it may be nil.
	refused func(err error) (text, typeName string, ok bool)

	mu    sync.Mutex
	known *kept[[]string] // the types of a statement's parameters
	since time.Time       // when the first of them was looked up
}

// errUnknownType is wrapped by the errors for values that need a CAST.
var errUnknownType = errors.New("its column's type is unknown")

// maxKnown is how long the types of columns are believed: a table may change.
const maxKnown = time.Minute

// fit returns the values with their times as the columns want them.
func (f *fitter) fit(ctx context.Context, on execer, b bound) ([]any, error) {
	if f == nil {
		return b.values, nil
	}
	if f.adapt != nil {
		return f.adaptAll(ctx, on, b)
	}
	var values []any
	var types []string
	for i, v := range b.values {
		text, ok := v.(string)
		if !ok {
			continue
		}
		t, ok := f.read(text)
		if !ok {
			continue
		}
		if values == nil {
			var err error
			if types, err = f.types(ctx, on, b); err != nil {
				return nil, err
			}
			values = append(values, b.values...)
		}
		if i < len(types) && types[i] != "" {
			values[i] = f.form(t, types[i])
		}
	}
	if values == nil {
		return b.values, nil
	}
	return values, nil
}

func (f *fitter) adaptAll(ctx context.Context, on execer, b bound) ([]any, error) {
	if !slices.ContainsFunc(b.values, adaptable) {
		return b.values, nil
	}
	types, err := f.types(ctx, on, b)
	if err != nil {
		return nil, err
	}
	return f.adapted(b.values, types)
}

func adaptable(v any) bool {
	_, isText := v.(string)
	return isText || v == nil
}

// adapted applies adapt, if there is one. Values beyond types are for unknown columns.
func (f *fitter) adapted(values []any, types []string) ([]any, error) {
	if f.adapt == nil {
		return values, nil
	}
	adapted := slices.Clone(values)
	for i, v := range values {
		if adaptable(v) {
			var err error
			if adapted[i], err = f.adapt(i, values, types); err != nil {
				return nil, err
			}
		}
	}
	return adapted, nil
}

// types returns the types of the columns that the parameters of b meet; empty for
// one that is not known.
func (f *fitter) types(ctx context.Context, on execer, b bound) ([]string, error) {
	if types, ok := f.remembered(b.text); ok {
		return types, nil
	}
	low, written := tokensOf(b.source, f.lexis)
	types, err := f.lookUp(ctx, on, low, written)
	if err != nil {
		return nil, err
	}
	f.learn(b.text, types)
	return types, nil
}

// learnFrom learns the type of a time from the database's refusal. It reports
// whether that is news, so that the statement may succeed now.
func (f *fitter) learnFrom(err error, b bound, values []any) bool {
	if f == nil || f.refused == nil || !b.repeatable() {
		return false
	}
	text, typeName, ok := f.refused(err)
	if !ok {
		return false
	}
	types, known := f.remembered(b.text)
	if len(types) != len(values) {
		return false
	}
	types = slices.Clone(types)
	for i, v := range values {
		if v == text && types[i] == "" {
			types[i], known = typeName, false
		}
	}
	if known { // it was believed to be for a text, so the table has changed
		f.forget()
	} else {
		f.learn(b.text, types)
	}
	return true
}

// forget has all columns looked up again.
func (f *fitter) forget() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.known.clear()
}

func (f *fitter) remembered(text string) ([]string, bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if time.Since(f.since) > maxKnown {
		f.known.clear()
		f.since = time.Now()
	}
	return f.known.get(text)
}

// learn keeps the types of a statement's parameters.
func (f *fitter) learn(text string, types []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.known.put(text, types)
}

// columnType is a column of a table that a statement names.
type columnType struct {
	table          tableName
	name, typeName string
	place          int
}

// columnTypes returns a lookUp for queries that select the names, types and positions of a
// table's columns. The parameter of inDefault is the table; inSchema has the schema as a second one.
func columnTypes(inDefault, inSchema string) func(context.Context, execer, []string, []string) ([]string, error) {
	return func(ctx context.Context, on execer, words, written []string) ([]string, error) {
		var columns []columnType
		for _, t := range tablesOf(words, written) {
			query, args := inDefault, []any{t.name}
			if t.schema != "" {
				query, args = inSchema, []any{t.name, t.schema}
			}
			found, err := columnsIn(ctx, on, t, query, args)
			if err != nil {
				return nil, err
			}
			columns = append(columns, found...)
		}
		var types []string
		for _, t := range targetsOf(words) {
			types = append(types, typeOf(t, columns))
		}
		return types, nil
	}
}

func columnsIn(ctx context.Context, on execer, t tableName, query string, args []any) ([]columnType, error) {
	rows, err := on.QueryContext(ctx, query, args...)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	var columns []columnType
	for rows.Next() {
		c := columnType{table: t}
		if err := rows.Scan(&c.name, &c.typeName, &c.place); err != nil {
			return nil, err
		}
		c.name, c.typeName = strings.ToLower(c.name), strings.ToLower(c.typeName)
		columns = append(columns, c)
	}
	return columns, rows.Err()
}

// typeOf finds the type of a target; empty when no column has it, or several of
// different types.
func typeOf(t target, columns []columnType) string {
	if t.as != "" {
		return t.as
	}
	found := ""
	for _, c := range columns {
		ours := t.column != "" && c.name == t.column || t.place != 0 && c.place == t.place && c.table == columns[0].table
		if !ours || t.table != "" && !strings.EqualFold(t.table, c.table.name) && t.table != c.table.alias {
			continue
		}
		if found != "" && found != c.typeName {
			return ""
		}
		found = c.typeName
	}
	return found
}
