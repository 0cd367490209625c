package table

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/catalog"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// omissions say how a write can omit the value of a column, so that rows with and without one can share a statement.
type omissions struct {
	// In the coalesced columns, NULL can stand for the missing value, and COALESCE retains the stored one.
	coalesced []Column
	// An upsert can omit the insertable columns, because they have a default or are nullable.
	insertable []Column
	// fallbacks has, by name, what a statement proposes in the coalesced columns in which it cannot propose NULL.
	fallbacks map[string]fallback
}

const (
	inSchema = "COALESCE(NULLIF(:schema, ''), DATABASE())"
	// MariaDB writes the default NULL as a word, and quotes any text.
	mysqlDefault = "(c.column_default IS NOT NULL AND NOT (c.column_default = 'NULL' AND VERSION() LIKE '%MariaDB%'))"
	// In MySQL, COALESCE with a parameter converts the other value to text, which is exact for these types.
	mysqlTextTypes = "('char', 'varchar', 'tinytext', 'text', 'mediumtext', 'longtext', 'tinyint', 'smallint', 'mediumint', 'int', 'bigint', 'decimal', 'date')"
)

// postgresColumns omits a table with a trigger before its inserts, which could fill in a value that then replaces the
// stored one. So does the query for MySQL.
const postgresColumns = `SELECT a.attname::text AS name, a.attnotnull AS required, pg_catalog.format_type(a.atttypid, -1) AS type,
pg_catalog.pg_get_expr(d.adbin, d.adrelid) AS initial
FROM pg_catalog.pg_attribute a JOIN pg_catalog.pg_class c ON c.oid = a.attrelid JOIN pg_catalog.pg_type t ON t.oid = a.atttypid
LEFT JOIN pg_catalog.pg_attrdef d ON d.adrelid = c.oid AND d.adnum = a.attnum
WHERE c.oid = pg_catalog.to_regclass(:quoted) AND c.relkind IN ('r', 'p') AND t.typtype <> 'd' AND (a.attidentity = '' OR a.attname::text IN (:key))
AND NOT EXISTS (SELECT 1 FROM pg_catalog.pg_trigger WHERE tgrelid = c.oid AND tgtype & 7 = 7)`

// insertableColumns list the columns that are nullable or have a default. In MySQL, has_literal excludes a default that
// calls a function or names a column.
var insertableColumns = map[string]string{
	"mysql": `SELECT CAST(c.column_name AS CHAR) AS name, ` + mysqlDefault + ` OR c.extra <> '' OR c.data_type = 'bit' AS has_default,
c.extra = '' AND c.data_type IN ` + mysqlTextTypes + ` AND LOCATE('(', c.column_default) + LOCATE(CHAR(96), c.column_default) = 0 AS has_literal
FROM information_schema.columns c WHERE c.table_schema = ` + inSchema + ` AND c.table_name = :name AND (` + mysqlDefault + ` OR c.is_nullable = 'YES')
AND EXISTS (SELECT 1 FROM information_schema.tables WHERE table_schema = ` + inSchema + ` AND table_name = :name AND table_type = 'BASE TABLE')
AND NOT EXISTS (SELECT 1 FROM information_schema.triggers WHERE event_object_schema = ` + inSchema + ` AND event_object_table = :name
AND event_manipulation = 'INSERT' AND action_timing = 'BEFORE')`,
	"sqlite": `SELECT name, dflt_value IS NOT NULL AS has_default, dflt_value AS initial FROM pragma_table_info(:name, COALESCE(NULLIF(:schema, ''), 'main'))
WHERE pk = 0 AND (dflt_value IS NOT NULL OR "notnull" = 0)`,
}

const mysqlTextColumns = `SELECT CAST(column_name AS CHAR) AS name, 0 AS has_default FROM information_schema.columns
WHERE table_schema = ` + inSchema + ` AND table_name = :name
AND data_type IN ` + mysqlTextTypes

// sqliteExpression matches the defaults that mean the same in a statement. There, a bare or quoted word would be a name.
var sqliteExpression = regexp.MustCompile(`(?i)^([+-]?[\d.]+|'([^']|'')*'|null|true|false|current_(date|time|timestamp)|\w+\([^?@$#;"]*\))$`)

func retainsNull(c Column) bool { return catalog.OnlyConverts(c.Cast) }

// readOmissions reads the catalog for a write in the table's mode.
func (t *target) readOmissions(tx pipeline.Executor) (omissions, error) {
	sql := insertableColumns[t.Driver]
	switch {
	case t.isFake:
		return omissions{}, nil
	case t.Mode == Update && t.Driver != "mysql":
		return omissions{coalesced: where(t.Columns, retainsNull)}, nil
	case t.Driver == "postgres":
		return t.postgresOmissions(tx)
	case t.Mode == Update:
		sql = mysqlTextColumns
	}
	rows, err := tx.Query(sql, value.Of("schema", t.Schema, "name", t.Table))
	byName := map[string]any{}
	for _, row := range rows {
		byName[strings.ToLower(value.String(value.Get(row, "name")))] = row
	}
	o := omissions{fallbacks: map[string]fallback{}}
	o.insertable = where(t.Columns, func(c Column) bool { return byName[strings.ToLower(c.Name)] != nil })
	for _, c := range where(o.insertable, retainsNull) {
		if row := byName[strings.ToLower(c.Name)]; catalog.Int(value.Get(row, "has_default")) == 1 {
			initial := t.defaultOf(c, row)
			if initial == "" || c.Cast != "" {
				continue
			}
			o.fallbacks[c.Name] = constant(initial)
		}
		o.coalesced = append(o.coalesced, c)
	}
	return o, err
}

// defaultOf returns the SQL for the default in a row of insertableColumns, or "".
func (t *target) defaultOf(c Column, row any) string {
	if catalog.Int(value.Get(row, "has_literal")) == 1 {
		return "DEFAULT(" + t.complete.name(c) + ")"
	}
	if initial := value.AsString(value.Get(row, "initial")); sqliteExpression.MatchString(initial) {
		return "(" + initial + ")"
	}
	return ""
}

func constant(sql string) fallback { return func(func(Column) string) string { return sql } }

// postgresColumn is a row of postgresColumns.
type postgresColumn struct {
	isRequired bool
	typeName   string
	initial    string // the expression of its default, or ""
}

// postgresOmissions can coalesce every ordinary column, because PostgreSQL lets an upsert read its own table.
func (t *target) postgresOmissions(tx pipeline.Executor) (omissions, error) {
	var key []string
	if t.upserts() {
		key = t.Key
	}
	rows, err := tx.Query(postgresColumns, value.Of("quoted", t.complete.table, "key", key))
	known := map[string]*postgresColumn{}
	for _, row := range rows {
		text := func(name string) string { return value.AsString(value.Get(row, name)) }
		known[text("name")] = &postgresColumn{value.IsTruthy(value.Get(row, "required")), text("type"), text("initial")}
	}
	listed := where(t.Columns, func(c Column) bool { return known[c.Name] != nil })
	hasKeyTypes := len(key) > 0 && len(where(listed, t.isKey)) >= len(key)
	o := omissions{fallbacks: map[string]fallback{}}
	for _, c := range where(listed, retainsNull) {
		if actual := known[c.Name]; actual.isRequired || actual.initial != "" {
			if t.upserts() && !hasKeyTypes || c.Cast != "" {
				continue
			}
			o.fallbacks[c.Name] = t.fallbackOf(c, known)
		}
		o.coalesced = append(o.coalesced, c)
	}
	o.insertable = where(listed, func(c Column) bool { return !known[c.Name].isRequired || known[c.Name].initial != "" })
	return o, err
}

// fallbackOf gives the default for a new row. For a stored one, it gives NULL if the column accepts that, and else its
// value.
func (t *target) fallbackOf(column Column, known map[string]*postgresColumn) fallback {
	actual, s := known[column.Name], t.complete
	fresh := fmt.Sprintf("CAST(%s AS %s)", cmp.Or(actual.initial, "NULL"), actual.typeName)
	if !t.upserts() {
		return constant(fresh)
	}
	return func(valueOf func(Column) string) string {
		// Without the cast, the server would infer two types for the parameter of a key.
		match := each(s.key, func(c Column) string {
			return fmt.Sprintf("%s = CAST(%s AS %s)", s.name(c), valueOf(c), known[c.Name].typeName)
		})
		stored := fmt.Sprintf("FROM %s WHERE %s LIMIT 1", s.table, strings.Join(match, " AND "))
		if actual.isRequired {
			return fmt.Sprintf("(SELECT %s %s FOR NO KEY UPDATE), %s", s.name(column), stored, fresh)
		}
		return fmt.Sprintf("CASE WHEN (SELECT 1 %s) IS NULL THEN %s END", stored, fresh)
	}
}
