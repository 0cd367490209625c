package table

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/catalog"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// rowCountColumn is the column of storedKeys with the number of rows.
const rowCountColumn = "signalbox_rows"

// fallback returns further arguments of COALESCE for a missing value. valueOf returns the SQL of another column's value.
type fallback func(valueOf func(Column) string) string

// statements are those for a set of columns. Names are always quoted, and values are always parameters.
type statements struct {
	tableName            pipeline.TableName
	table                string // quoted
	columns, key, others []Column
	plainNames           bool // the parameters have the names of the columns
}

func newStatements(table pipeline.TableName, columns []Column, key []string) *statements {
	return &statements{
		tableName:  table,
		table:      catalog.QuoteTable(table),
		columns:    columns,
		key:        where(columns, func(c Column) bool { return slices.Contains(key, c.Name) }),
		others:     where(columns, func(c Column) bool { return !slices.Contains(key, c.Name) }),
		plainNames: !slices.ContainsFunc(columns, func(c Column) bool { return !isPlainName(c.Name) }),
	}
}

// isPlainName reports whether a name is valid for a parameter.
func isPlainName(name string) bool {
	for i, r := range name {
		isLetter := r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z'
		mayFollow := r == '_' || r >= '0' && r <= '9'
		if !isLetter && (i == 0 || !mayFollow) {
			return false
		}
	}
	return name != ""
}

func list(texts []string) string { return strings.Join(texts, ", ") }

// bind returns the parameters for each row.
func (s *statements) bind(rows []any) []any {
	return project(rows, namesOf(s.columns), each(s.columns, s.parameter))
}

// combining returns what lets the node combine the rows of insert, upsert or delete into few statements, or nil.
func (s *statements) combining(isUpsert bool) *value.Object {
	if slices.ContainsFunc(s.columns, func(c Column) bool { return !catalog.OnlyConverts(c.Cast) }) {
		return nil
	}
	var key []string
	if isUpsert {
		key = namesOf(s.key)
	}
	return value.Of("schema", s.tableName.Schema, "name", s.tableName.Table, "columns", namesOf(s.columns), "key", key)
}

// combiningUpdate is like combining. Only in MySQL, which needs a round trip for each row, does the node combine updates.
func (s *statements) combiningUpdate() *value.Object {
	described := s.combining(true)
	if described == nil || !s.isMySQL() {
		return nil
	}
	return described.With("columns", value.Strings(namesOf(slices.Concat(s.others, s.key))))
}

// limiting returns what lets the node reject a row which one of the columns would round or could misread.
func (s *statements) limiting(byColumn map[string]*value.Object) (limits []any) {
	for _, c := range s.columns {
		if limit := byColumn[c.Name]; limit != nil {
			limits = append(limits, limit.With("parameter", s.parameter(c)))
		}
	}
	return limits
}

// insert takes the fallbacks by the name of their column.
func (s *statements) insert(fallbacks map[string]fallback) string {
	if len(s.columns) == 0 && !s.isMySQL() {
		return "INSERT INTO " + s.table + " DEFAULT VALUES"
	}
	values := each(s.columns, func(c Column) string {
		if instead := fallbacks[c.Name]; instead != nil {
			return fmt.Sprintf("COALESCE(%s, %s)", s.value(c), instead(s.value))
		}
		return s.value(c)
	})
	return fmt.Sprintf("INSERT INTO %s (%s) VALUES (%s)", s.table, s.names(s.columns), list(values))
}

// upsert leaves the stored value of a coalesced column unchanged for NULL.
func (s *statements) upsert(coalesced []Column, fallbacks map[string]fallback) string {
	changes := each(s.others, func(c Column) string {
		name := s.name(c)
		proposed := "excluded." + name
		if s.isMySQL() {
			proposed = "VALUES(" + name + ")"
		}
		switch {
		case fallbacks[c.Name] != nil && s.tableName.Driver != "postgres": // it proposes the default even for a stored row
			return fmt.Sprintf("%s = CASE WHEN %s IS NULL THEN %s.%s ELSE %s END", name, s.value(c), s.table, name, proposed)
		case lists(coalesced, c):
			return fmt.Sprintf("%s = COALESCE(%s, %s.%s)", name, proposed, s.table, name)
		}
		return name + " = " + proposed
	})
	if s.isMySQL() {
		return s.insert(fallbacks) + " ON DUPLICATE KEY UPDATE " + list(append([]string{s.mysqlGuard()}, changes...))
	}
	action := "NOTHING"
	if len(changes) > 0 {
		action = "UPDATE SET " + list(changes)
	}
	return fmt.Sprintf("%s ON CONFLICT (%s) DO %s", s.insert(fallbacks), s.names(s.key), action)
}

// mysqlGuard returns a change whose subquery fails if the row has another key. MySQL updates the row that conflicts in
// any unique index.
func (s *statements) mysqlGuard() string {
	equal := each(s.key, func(c Column) string { return fmt.Sprintf("%[1]s = VALUES(%[1]s)", s.name(c)) })
	first := s.names(s.key[:min(1, len(s.key))])
	return fmt.Sprintf("%[1]s = IF(IF(%[2]s, 1, (SELECT 1 UNION SELECT 2)), %[1]s, NULL)", first, strings.Join(equal, " AND "))
}

// update treats the coalesced columns like upsert.
func (s *statements) update(coalesced []Column) string {
	changes := each(s.others, func(c Column) string {
		if lists(coalesced, c) {
			return fmt.Sprintf("%[1]s = COALESCE(%[2]s, %[1]s)", s.name(c), s.value(c))
		}
		return s.name(c) + " = " + s.value(c)
	})
	if len(changes) == 0 {
		changes = each(s.key, func(c Column) string { return s.name(c) + " = " + s.name(c) })
	}
	return fmt.Sprintf("UPDATE %s SET %s WHERE %s", s.table, list(changes), s.match(""))
}

func (s *statements) delete() string { return "DELETE FROM " + s.table + " WHERE " + s.match("") }

// allExist returns a query, with its parameters, whose column found is 1 if the table has the key of each row.
func (s *statements) allExist(rows []any) (string, *value.Object) {
	var params value.Builder
	tests := make([]string, len(rows))
	for i, prefix := range prefixesOf(len(rows)) {
		for _, c := range s.key {
			params.Set(prefix+s.parameter(c), value.Get(rows[i], c.Name))
		}
		tests[i] = "EXISTS (SELECT 1 FROM " + s.table + " WHERE " + s.match(prefix) + ")"
	}
	return "SELECT CASE WHEN " + strings.Join(tests, " AND ") + " THEN 1 ELSE 0 END AS found", params.Object()
}

// storedKeys returns a query for the stored keys that match any of width keys, and the parameters of its executions for
// the rows.
func (s *statements) storedKeys(rows []any, width int) (string, []any) {
	prefixes := prefixesOf(width)
	key := each(s.key, func(c Column) string { return s.name(c) + " AS " + s.name(c) })
	sql := fmt.Sprintf("SELECT %s, COUNT(*) AS %s FROM %s WHERE %s GROUP BY %s", list(key), rowCountColumn, s.table, s.matchAny(prefixes), s.names(s.key))
	return sql, s.bindKeys(rows, prefixes)
}

// prefixesOf returns the prefixes of the parameters in a statement with several keys.
func prefixesOf(count int) []string {
	prefixes := make([]string, count)
	for i := range prefixes {
		prefixes[i] = "r" + strconv.Itoa(i) + "_"
	}
	return prefixes
}

// bindKeys returns sets of parameters that have one key for each prefix. The last key is repeated to fill its set.
func (s *statements) bindKeys(rows []any, prefixes []string) (sets []any) {
	var names []string
	for _, c := range s.key {
		for _, prefix := range prefixes {
			names = append(names, prefix+s.parameter(c))
		}
	}
	shape, cursors := value.NewShape(names...), cursorsOf(namesOf(s.key))
	for part := range slices.Chunk(rows, len(prefixes)) {
		values := make([]any, 0, len(names))
		for i := range cursors {
			for j := range prefixes {
				values = append(values, value.Or(cursors[i].get(part[min(j, len(part)-1)]), value.Null))
			}
		}
		sets = append(sets, shape.New(values))
	}
	return sets
}

func (s *statements) isMySQL() bool { return s.tableName.Driver == "mysql" }

func (s *statements) name(c Column) string { return catalog.QuoteName(c.Name, s.tableName.Driver) }

func (s *statements) names(columns []Column) string { return list(each(columns, s.name)) }

func (s *statements) parameter(c Column) string {
	if s.plainNames {
		return c.Name
	}
	return "c" + strconv.Itoa(slices.IndexFunc(s.columns, func(other Column) bool { return other.Name == c.Name }))
}

func (s *statements) value(c Column) string { return s.prefixedValue(c, "") }

func (s *statements) prefixedValue(c Column, prefix string) string {
	parameter := ":" + prefix + s.parameter(c)
	if c.Cast == "" {
		return parameter
	}
	return strings.ReplaceAll(c.Cast, "?", parameter)
}

func (s *statements) match(prefix string) string {
	return strings.Join(each(s.key, func(c Column) string { return s.name(c) + " = " + s.prefixedValue(c, prefix) }), " AND ")
}

func (s *statements) matchAny(prefixes []string) string {
	matches := make([]string, len(prefixes))
	for i, prefix := range prefixes {
		matches[i] = s.match(prefix)
	}
	return strings.Join(matches, " OR ")
}
