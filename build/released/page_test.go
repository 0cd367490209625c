package released_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"signalbox.internal/node/tests/releasekit"
	"signalbox.internal/odb/sqldb"
)

// TestPage: the page that says what is promised names today's formats.
func TestPage(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/reference/compatibility.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range []string{fmt.Sprintf("| ODB | schema %d |", sqldb.SchemaVersion()), fmt.Sprintf("| backup | %d |", releasekit.BackupFormat)} {
		if !strings.Contains(string(page), row) {
			t.Errorf("docs/reference/compatibility.md has no row that begins with %q", row)
		}
	}
	for _, pattern := range publicPackages {
		if !strings.Contains(string(page), "`"+strings.TrimPrefix(pattern, module)+"`") {
			t.Errorf("docs/reference/compatibility.md does not list the public package %s", pattern)
		}
	}
}
