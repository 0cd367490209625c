package sqldb

import (
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

// Opening a SQLite database does not compile the catalogue, so this test does.
func TestCatalogueCompilesOnSQLite(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	db := openDSN(t, "sqlite:"+newFile(t))
	for _, text := range db.write.texts {
		if text == "" {
			continue
		}
		stmt, err := db.write.db.PrepareContext(t.Context(), text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		defer stmt.Close()
	}
}

func TestOpenReportsMissingTable(t *testing.T) {
	t.Parallel()
	dsn := "sqlite:" + newFile(t)
	name := tables()[len(tables())-1].name
	if _, err := openDSN(t, dsn).write.db.ExecContext(t.Context(), "DROP TABLE "+name); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(t.Context(), Config{DSN: dsn}); err == nil || !strings.Contains(err.Error(), "no such table: "+name) {
		t.Fatalf("Open returned %v, want an error that names %s", err, name)
	}
}

func TestFirstUseChecksArguments(t *testing.T) {
	t.Parallel()
	db := openDSN(t, "sqlite:"+newFile(t))
	err := db.glance(t.Context(), pollRevision, []any{"surplus"})
	if err == nil || !strings.Contains(err.Error(), "expects 0 arguments, got 1") {
		t.Fatalf("got %v, want an error about the number of arguments", err)
	}
}
