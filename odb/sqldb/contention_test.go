package sqldb

import (
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb/odbtest"
)

// TestServerContention repeats for the race detector the parts of TestServers in which transactions
// overlap or connections are replaced; SQLite has a single writer and no failover.
func TestServerContention(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	both := []serverTest{{"deadlock", serverDeadlock}, {"backlog", serverIsNotStarved}, {"fails over", serverFailsOver}}
	conformance := serverTest{"conformance", func(t *testing.T, s *testServer) {
		odbtest.Run(t, odbtest.Config{Open: s.open, Again: s.again, Check: CheckLinks, Concurrent: true})
	}}
	for name, tests := range map[string][]serverTest{"postgres": append([]serverTest{conformance}, both...), "mariadb": both} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newTestServer(t, name)
			for _, test := range tests {
				t.Run(test.name, func(t *testing.T) { test.run(t, s) })
			}
		})
	}
}
