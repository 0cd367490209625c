package sql

import (
	"fmt"
	"testing"

	"github.com/ncruces/go-sqlite3"

	"signalbox.internal/node/api/base"
	"signalbox.internal/odb"
)

func TestLockedSQLiteDatabaseHasACause(t *testing.T) {
	s := &link{dialect: sqliteDialect(), spec: &odb.OutgoingSpec{Driver: "sqlite"}}
	for _, err := range []error{sqlite3.BUSY, sqlite3.BUSY_SNAPSHOT, fmt.Errorf("begin: %w", sqlite3.LOCKED)} {
		if cause := s.causeOf(err); !cause.Is(base.CauseDatabaseUnavailable) {
			t.Errorf("%v: got the cause %+v", err, cause)
		}
	}
}
