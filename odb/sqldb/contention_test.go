package sqldb

import (
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb/odbtest"
)

// TestServerContention runs under the race detector the parts of TestServers in which transactions
// overlap or connections are replaced; SQLite has a single writer and no failover.
func TestServerContention(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	for _, name := range []string{"postgres", "mariadb"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newTestServer(t, name)
			for _, test := range contentionTests(name) {
				t.Run(test.name, func(t *testing.T) { test.run(t, s) })
			}
		})
	}
}

// contentionTests returns the tests that TestServerContention runs on a server.
func contentionTests(server string) []serverTest {
	both := []serverTest{{"deadlock", serverDeadlock}, {"backlog", serverIsNotStarved}, {"fails over", serverFailsOver}}
	return map[string][]serverTest{
		"postgres": append([]serverTest{{"concurrent conformance", conformsIn(odbtest.IsConcurrent)}}, both...),
		"mariadb":  both,
	}[server]
}
