package sqldb

import (
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/odb/odbtest"
)

// conformance configures the suite for a server. The random history is shorter than on SQLite,
// because the order of changes does not depend on the database.
func (s *testServer) conformance() odbtest.Config {
	return odbtest.Config{Open: s.open, Again: s.again, Check: CheckLinks, Random: 40}
}

func serverConforms(t *testing.T, s *testServer) { odbtest.Run(t, s.conformance()) }

func serverExpiresLeases(t *testing.T, s *testServer) {
	db := s.store(t)
	held, err := db.TakeLease(t.Context(), "scheduler", "old", time.Hour)
	mustDo(t, err)
	mustDo(t, db.ExpireLeases(t.Context()))
	if next, err := db.TakeLease(t.Context(), "scheduler", "new", time.Hour); err != nil || next.Term <= held.Term {
		t.Errorf("got %+v, %v; want a term after %d", next, err, held.Term)
	}
}

// conformsIn runs the selected tests of the conformance suite.
func conformsIn(selected func(test string) bool) func(*testing.T, *testServer) {
	return func(t *testing.T, s *testServer) {
		cfg := s.conformance()
		cfg.Select = selected
		odbtest.Run(t, cfg)
	}
}

// withoutRepeats omits those of a server's tests whose code TestServerContention or another
// server runs. The first test must be the conformance suite.
func withoutRepeats(server string, tests []serverTest) []serverTest {
	switch server {
	case "postgres":
		tests[0].run = conformsIn(func(test string) bool { return !odbtest.IsConcurrent(test) })
	case "mariadb", "oracle": // the other tests run each kind of change in a random history
		tests[0].run = conformsIn(func(test string) bool { return test != "history/random" })
	case "mysql":
		tests[0].run = conformsIn(dependsOnMySQLFlavor)
	}
	return slices.DeleteFunc(tests, func(test serverTest) bool {
		switch {
		case server == "mysql": // MariaDB has the same dialect, and Open prepares every statement
			return !slices.Contains([]string{"conformance", "opening", "deadlock", "faults", "hanging", "expire leases"}, test.name)
		case test.name == "room for a user's tests": // it tests this package's fixtures
			return server != "postgres"
		default:
			return slices.ContainsFunc(contentionTests(server), func(c serverTest) bool { return c.name == test.name })
		}
	})
}

// dependsOnMySQLFlavor selects the basic operations on each table, and the tests of collations,
// clocks and row locks, in which MySQL and MariaDB can differ.
func dependsOnMySQLFlavor(test string) bool {
	return slices.ContainsFunc([]string{"/life", "texts/", "leases/terms", "first take by many", "audit/chain", "content addressed"}, func(part string) bool {
		return strings.Contains(test, part)
	})
}
