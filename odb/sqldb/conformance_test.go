package sqldb_test

import (
	"path/filepath"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
	"signalbox.internal/odb/odbtest"
	"signalbox.internal/odb/sqldb"
)

func TestConformance(t *testing.T) {
	testkit.Sequential(t)
	cfg := sqliteFiles()
	if testkit.In(testkit.Integration) { // TestContention runs the others
		cfg.Select = func(test string) bool { return !odbtest.IsConcurrent(test) }
	}
	odbtest.Run(t, cfg)
}

// TestContention repeats the concurrent part of the conformance suite for the race detector.
func TestContention(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	cfg := sqliteFiles()
	cfg.Concurrent = true
	odbtest.Run(t, cfg)
}

func sqliteFiles() odbtest.Config {
	return odbtest.Config{
		Open: func(t testing.TB) odb.Store {
			return open(t, filepath.Join(t.TempDir(), "odb.sqlite"))
		},
		Again: func(t testing.TB, s odb.Store) odb.Store {
			info, err := s.Info(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			return open(t, info.Where)
		},
		Check: sqldb.CheckLinks,
	}
}
