package sql

import (
	"context"
	"slices"
	"strings"
)

const (
	// sqlServerObject follows a synonym. IDs are valid only in their own database.
	sqlServerObject = "(SELECT OBJECT_ID(n) FROM (SELECT COALESCE((SELECT base_object_name FROM sys.synonyms WHERE object_id = OBJECT_ID(@signalbox_1)), @signalbox_1) AS n) AS o " +
		"WHERE COALESCE(PARSENAME(n, 3), DB_NAME()) = DB_NAME())"
	// The third value is for [numberColumns]. Type 189 is rowversion.
	sqlServerColumn = "SELECT name, COALESCE(TYPE_NAME(system_type_id), ''), " +
		"CASE WHEN is_hidden = 1 OR is_sparse = 1 OR is_column_set = 1 OR generated_always_type <> 0 OR system_type_id = 189 THEN -1 " +
		"WHEN is_identity = 1 OR is_computed = 1 THEN 0 ELSE 1 END"
	sqlServerColumns     = sqlServerColumn + " FROM sys.columns WHERE object_id = " + sqlServerObject + " ORDER BY column_id"
	sqlServerTempColumns = sqlServerColumn + " FROM tempdb.sys.columns WHERE object_id = OBJECT_ID('tempdb..' + @signalbox_1) ORDER BY column_id"
	sqlServerArguments   = "SELECT name, COALESCE(TYPE_NAME(system_type_id), ''), parameter_id FROM sys.parameters WHERE object_id = " + sqlServerObject
)

// sqlServerTypes returns the type of the column or procedure argument that each parameter is for. The
// type of an operand has a suffix; see [markOperands].
func sqlServerTypes(ctx context.Context, on execer, words, written []string) ([]string, error) {
	words, written = standardWords(words, written)
	source := mergeSourceOf(words)
	words, written = source.replaceReferences(words, written)
	var columns []columnType
	for _, t := range tablesOf(words, written) {
		query := sqlServerColumns
		if strings.HasPrefix(t.name, "#") {
			query = sqlServerTempColumns
		}
		found, err := columnsIn(ctx, on, t, query, []any{bracketed(t.schema, t.name)})
		if err != nil {
			return nil, err
		}
		columns = append(columns, numberColumns(found)...)
	}
	var types []string
	for from, to := 0, 1; from < len(words); to++ {
		if to < len(words) && !slices.Contains([]string{";", "insert", "exec", "execute"}, words[to]) {
			continue
		}
		targets, candidates := targetsOf(words[from:to]), columns
		byPlace := insertedColumns(words[from:to], written[from:to], columns)
		if name, arguments := procedureCall(words[from:to], written[from:to]); name != "" && len(targets) > 0 {
			var err error
			if byPlace, err = columnsIn(ctx, on, tableName{}, sqlServerArguments, []any{name}); err != nil {
				return nil, err
			}
			copy(targets, arguments)
			candidates = byPlace
		}
		for _, t := range targets {
			if t.place != 0 {
				types = append(types, typeOf(t, byPlace))
			} else {
				types = append(types, typeOf(t, candidates))
			}
		}
		from = to
	}
	return source.resolve(words, markOperands(words, types, columns)), nil
}

// numberColumns sets each column's position in an INSERT without column names. On input, place is 1
// if such a statement has a value for the column, 0 if it has none, and -1 if that is uncertain.
func numberColumns(columns []columnType) []columnType {
	last, certain := 0, true
	for i, c := range columns {
		certain = certain && c.place >= 0
		columns[i].place = 0
		if certain && c.place == 1 {
			last++
			columns[i].place = last
		}
	}
	return columns
}

// insertedColumns returns the columns of the table if the statement is a plain INSERT … VALUES
// without column names.
func insertedColumns(words, written []string, columns []columnType) []columnType {
	if len(words) < 3 || words[0] != "insert" || !isWord(words[2]) || slices.Contains(words, "select") {
		return nil
	}
	tables := tablesOf(words, written)
	if len(tables) == 0 || tables[0].alias != "values" && tables[0].alias != "output" { // the word after the name
		return nil
	}
	return slices.DeleteFunc(slices.Clone(columns), func(c columnType) bool { return c.table != tables[0] })
}

// procedureCall reads EXEC [@status =] name arguments. It returns the quoted name, which is empty
// for other statements, and the targets of the leading parameters.
func procedureCall(words, written []string) (name string, targets []target) {
	at := 1
	if len(words) > 3 && words[2] == "=" {
		at = 3
	}
	if len(words) <= at || words[0] != "exec" && words[0] != "execute" || !isWord(words[at]) {
		return "", nil
	}
	parts := []string{written[at]}
	for ; at+2 < len(words) && words[at+1] == "."; at += 2 {
		parts = append(parts, written[at+2])
	}
	for i, place := at+1, 1; i < len(words); i++ {
		switch w := words[i]; {
		case w == ",":
			place++
		case !isParam(w):
			isValue := i == at+1 || words[i-1] == "," || words[i-1] == "="
			if !isValue && isWord(w) && w != "output" && w != "out" {
				return bracketed(parts...), targets // the next statement starts
			}
		case words[i-1] == "=":
			targets = append(targets, target{column: words[i-2]})
		default:
			targets = append(targets, target{place: place})
		}
	}
	return bracketed(parts...), targets
}

// bracketed quotes the parts of a name, whose brackets are still escaped, and omits empty ones.
func bracketed(parts ...string) string {
	name := "[" + strings.Join(slices.DeleteFunc(parts, func(p string) bool { return p == "" }), "].[") + "]"
	return strings.ReplaceAll(name, "].[].[", "]..[") // the default schema of a database
}
