package integration_test

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/tests/kittest"
)

func TestAddedColumnInSQLite(t *testing.T) {
	t.Parallel()
	checkAddedColumn(t, "sqlite", map[string]any{"database": "stock.sqlite"})
}

func TestAddedColumnInPostgreSQL(t *testing.T) {
	t.Parallel()
	checkAddedColumn(t, "postgres", serverConnection(testservers.Postgres(t)))
}

func TestAddedColumnInMariaDB(t *testing.T) {
	t.Parallel()
	checkAddedColumn(t, "mysql", serverConnection(testservers.MariaDB(t)))
}

func checkAddedColumn(t *testing.T, driver string, database map[string]any) {
	t.Helper()
	n := editorNode(t)
	database["type"], database["driver"] = "sql", driver
	kittest.Define(t, n, "outgoing", "stock", database)
	d := newDraft(t, n, "file-to-table")
	d.Model.Targets[0].Connection = "stock"
	d.upload("a.csv", "sku;name\nA;Axe\n")
	d.preview()
	d.save()
	d.deliver("a.csv", "sku;name\nA;Axe\n")
	awaitRows(t, n, "stock", "SELECT sku FROM file_to_table", `[{"sku":"A"}]`)

	added := model.Field{To: `Origin "file"`, Value: &model.Value{From: "$meta.file"}, Required: true}
	d.Model.Targets[0].Fields = append(d.Model.Targets[0].Fields, added)
	d.has(d.dryRun().Warnings, "set add_column")
	d.Model.Targets[0].Fields[2].AddColumn = true
	d.Model.Targets[0].SQL.Create = false
	d.has(d.dryRun().Warnings, "add it in the database")
	d.save()
	d.deliver("b.csv", "sku;name\nB;Bolt\n")
	testkit.Succeeds(t, func() error {
		if _, got := admin(t, n, "integrations/file-to-table/runs", nil); !strings.Contains(got, `"state":"failed"`) {
			return fmt.Errorf("got %s; want a failed run, because the table is not the integration's to create", got)
		}
		return nil
	})

	d.Model.Targets[0].SQL.Create = true
	d.has(d.preview().Problems, "column_added")
	d.save()
	d.deliver("c.csv", "sku;name\nC;Cog\n")
	query := "SELECT sku, " + quoted(driver, added.To) + " AS origin FROM file_to_table WHERE sku <> 'B' ORDER BY sku"
	awaitRows(t, n, "stock", query, `[{"sku":"A","origin":null},{"sku":"C","origin":"c.csv"}]`)
	d.has([]any{d.preview().Problems, d.Model}, `[[],`, `"add_column":true`) // another cluster may still lack it
}
