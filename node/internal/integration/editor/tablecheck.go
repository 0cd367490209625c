package editor

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
	"signalbox.internal/node/internal/runtime/sqlcatalog"
	"signalbox.internal/odb"
)

// catalogTimeout limits how long an unavailable database delays a preview or a save.
const catalogTimeout = 5 * time.Second

// CheckTables compares the targets with their existing tables, and returns warnings. A field whose column has another
// type than the model assumes gets that type's declaration, so that its conversion rejects what the column would change.
func (e Editor) CheckTables(ctx context.Context, m *model.Model) (warnings []model.Problem) {
	ctx, cancel := context.WithTimeout(ctx, catalogTimeout)
	defer cancel()
	for i, t := range m.Targets {
		if _, exists := e.Snapshot.Get("outgoing", t.Connection); !exists || t.SQL == nil || t.SQL.Table == "" {
			continue
		}
		warn := func(at, code, name, format string) {
			warnings = append(warnings, model.Problem{
				At: fmt.Sprintf("targets.%d.%s", i, at), Code: code, Args: map[string]string{"name": name}, Message: fmt.Sprintf(format, name), Warning: true,
			})
		}
		d := describer{Editor: e}
		actual, err := d.catalog(ctx, t.Connection, new(string), sqlcatalog.SQLTable{Schema: t.SQL.Schema, Name: t.SQL.Table})
		if err != nil {
			if !t.SQL.Create || odb.KindOf(err) != odb.NotFound {
				warn("sql.table", "table_unchecked", reason(err), "the columns cannot be checked: %s")
			}
			continue
		}
		for j, f := range t.Fields {
			switch column := indexOf(actual, f.To); {
			case !isMapped(f):
			case column < 0 && t.SQL.Adds(f, columnName(f)):
				warn(fmt.Sprint("fields.", j), "column_added", columnName(f), "the next run adds the column %s to the table; existing rows have no value in it")
			case column < 0 && t.SQL.Create && !slices.Contains(t.SQL.Key, columnName(f)):
				warn(fmt.Sprint("fields.", j), "column_absent_addable", columnName(f), "the table has no column %s; set add_column, or choose another table")
			case column < 0:
				warn(fmt.Sprint("fields.", j), "column_absent", columnName(f), "the table has no column %s; add it in the database, or choose another table")
			case f.Declared != "" || !t.SQL.Create || createdType(t.SQL.Driver, f) != actual[column].Type,
				columns.MayChange(t.SQL.Driver, columns.Assumed(t.SQL, f, columnName(f)), actual[column].Declared):
				t.Fields[j].Declared = actual[column].Declared
			}
		}
		if needsUniqueKey(t.SQL) && len(t.SQL.Key) > 0 && !isUnique(t.SQL.Key, d.out.Keys) {
			warn("sql.key", "key_not_unique", strings.Join(t.SQL.Key, ", "), "the table has no unique key on %s, which an upsert requires; add one, or choose another key or table")
		}
	}
	return warnings
}

// createdType returns the type that the catalog shows for the column that an integration creates for a field.
func createdType(driver string, f model.Field) string {
	return columns.Field(driver, columns.Column{Name: f.To, Type: columns.NewType(driver, f, false)}).Type
}

func isUnique(key []string, unique [][]string) bool {
	sorted := slices.Sorted(slices.Values(key))
	return slices.ContainsFunc(unique, func(other []string) bool { return slices.Equal(sorted, slices.Sorted(slices.Values(other))) })
}
