package table

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// minReordered is the smallest number of rows that grouping can reorder.
const minReordered = 3

// countingColumns list the columns that number new rows.
var countingColumns = map[string]string{
	"postgres": `SELECT a.attname::text AS name FROM pg_catalog.pg_attribute a
LEFT JOIN pg_catalog.pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
WHERE a.attrelid = pg_catalog.to_regclass(:quoted) AND (a.attidentity <> '' OR pg_catalog.pg_get_expr(d.adbin, d.adrelid) LIKE '%nextval(%')`,
	"mysql": `SELECT CAST(column_name AS CHAR) AS name FROM information_schema.columns
WHERE table_schema = ` + inSchema + ` AND table_name = :name AND (extra LIKE '%auto_increment%' OR column_default LIKE '%nextval(%')`,
	"sqlite": `SELECT name FROM pragma_table_info(:name, COALESCE(NULLIF(:schema, ''), 'main')) WHERE pk = 1 AND upper(type) = 'INTEGER'`,
}

// groupingKey returns the columns by which [groupByEmpty] may reorder rows. It is empty if the table numbers its new rows,
// because those IDs follow the order of the records.
func (t *target) groupingKey(tx pipeline.Executor, rows []any) ([]string, error) {
	if len(t.Key) == 0 || t.Mode == Update || t.isFake || len(rows) < minReordered {
		return t.Key, nil
	}
	if t.generatesIDs == nil {
		generates, err := t.readGeneratesIDs(tx)
		if err != nil {
			return nil, err
		}
		t.generatesIDs = &generates
	}
	if *t.generatesIDs {
		return nil, nil
	}
	return t.Key, nil
}

func (t *target) readGeneratesIDs(tx pipeline.Executor) (bool, error) {
	params := value.Of("schema", t.Schema, "name", t.Table)
	if t.Driver == "postgres" {
		params = value.Of("quoted", t.complete.table)
	}
	rows, err := tx.Query(countingColumns[t.Driver], params)
	return slices.ContainsFunc(rows, func(row any) bool {
		name := value.AsString(value.Get(row, "name"))
		return !slices.ContainsFunc(t.Key, func(key string) bool { return strings.EqualFold(key, name) })
	}), err
}
