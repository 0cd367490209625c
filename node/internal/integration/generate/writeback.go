package generate

import (
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
)

// These checks read only the text of a query, so they do not see through a view.

var (
	commentsAndTexts = regexp.MustCompile(`(?s)--[^\n]*|/\*.*?\*/|'[^']*'`)
	identifierQuotes = strings.NewReplacer(`"`, "", "`", "", "[", "", "]", "")
	innerParentheses = regexp.MustCompile(`\([^()]*\)`)
	simpleSelect     = regexp.MustCompile(`(?is)^\s*select\s(.*?)(\bfrom\s.*)$`)
	// mergesRows matches the queries in which a column can come from several tables.
	mergesRows = regexp.MustCompile(`(?is)\b(union|intersect|except|natural)\b|\b(left|right|full)\b.*\busing\b`)
)

// plainSQL returns a query without its comments, its texts and the quotes of its identifiers.
func plainSQL(query *model.Query) string {
	return identifierQuotes.Replace(commentsAndTexts.ReplaceAllString(query.SQL, " "))
}

// submatches returns the groups of each match of a pattern, ignoring case.
func submatches(pattern, text string) [][]string {
	compiled, err := regexp.Compile("(?is)" + pattern)
	if err != nil { // a name is not UTF-8
		return nil
	}
	return compiled.FindAllStringSubmatch(text, -1)
}

// namesInQuery returns the lowercase name and aliases under which the job's query reads a target's table.
func namesInQuery(query *model.Query, t model.Target) (names []string) {
	if query == nil || t.SQL == nil || t.SQL.Table == "" || t.Connection != query.Connection {
		return nil
	}
	pattern := `\b(?:from|join)\s+(?:(\w+)\.)?` + regexp.QuoteMeta(t.SQL.Table) + `(?:\s+(?:as\s+)?(\w+)|[^\w.]|$)`
	for _, found := range submatches(pattern, plainSQL(query)) {
		schema, alias := found[1], found[2]
		if schema == "" || t.SQL.Schema == "" || strings.EqualFold(schema, t.SQL.Schema) {
			names = append(names, strings.ToLower(t.SQL.Table), strings.ToLower(alias))
		}
	}
	return names
}

// WritesBack reports whether a target is a table that the job's query reads.
func WritesBack(m model.Model, t model.Target) bool { return len(namesInQuery(m.Source.Query, t)) > 0 }

// omitCopiesBack unmaps the columns that would only get the value that the query has read from them, because writing
// that undoes what others have changed meanwhile. A target that writes nothing else is left as it is.
func (g *generator) omitCopiesBack(t *target) {
	query := cmp.Or(g.m.Source.Query, g.m.Source.PastedQuery)
	if !t.updatesRows() || len(namesInQuery(query, t.Target)) == 0 {
		return
	}
	selects := selectedColumns(plainSQL(query), t.SQL)
	isKey := func(f field) bool { return slices.Contains(t.SQL.Key, f.path[0].Name) }
	changes := func(f field) bool { return f.isMapped() && (!isCopy(f) || !selects(f.path[0].Name)) }
	changesKey := func(f field) bool { return isKey(f) && changes(f) }
	if slices.ContainsFunc(t.fields, changes) && !slices.ContainsFunc(t.fields, changesKey) {
		t.fields = slices.DeleteFunc(t.fields, func(f field) bool { return !isKey(f) && !changes(f) })
	}
}

// isCopy reports whether a field gets the unchanged value of the source field with its name.
func isCopy(f field) bool {
	isPath := reflect.DeepEqual(*f.Value, model.Value{From: f.Value.From})
	return isPath && strings.EqualFold(columnName(f.Value.From), f.path[0].Name) && f.Round == nil && f.Write == ""
}

// selectedColumns returns a test whether a result column is certainly the table's column of that name.
func selectedColumns(sql string, table *model.SQL) func(column string) bool {
	for innerParentheses.MatchString(sql) {
		sql = innerParentheses.ReplaceAllString(sql, " # ")
	}
	parts := simpleSelect.FindStringSubmatch(sql)
	if parts == nil || mergesRows.MatchString(sql) {
		return func(string) bool { return false }
	}
	qualifiers := qualifiersOf(parts[2], table)
	items := mapped(strings.Split(strings.ToLower(parts[1]), ","), strings.TrimSpace)
	return func(column string) bool {
		column = strings.ToLower(column)
		return slices.ContainsFunc(qualifiers, func(q string) bool { return slices.Contains(items, q+column) || slices.Contains(items, q+"*") })
	}
}

// qualifiersOf returns the prefixes of a table's columns, or nil unless the clauses after SELECT name it exactly once.
func qualifiersOf(clauses string, table *model.SQL) []string {
	name := regexp.QuoteMeta(table.Table)
	found := submatches(`(?:\bfrom\s|\bjoin\s|,)\s*(?:(\w+)\.)?`+name+`(?:\s+(?:as\s+)?(\w+)|[\s;]|$)`, strings.ReplaceAll(clauses, ",", " ,"))
	if len(found) != 1 || len(submatches(`\b`+name+`(?:[^\w.]|$)`, clauses)) != 1 {
		return nil
	}
	schema, alias := found[0][1], found[0][2]
	if !strings.EqualFold(schema, table.Schema) && (schema != "" || !among(table.Schema, "public, main")) {
		return nil
	}
	return []string{"", strings.ToLower(table.Table) + ".", strings.ToLower(alias) + "."}
}
