package integration_test

import (
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
)

// The node is killed during a request of the second batch. Only that request is repeated, with its key.
func TestKilledMidway(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	for name, start := range map[string]func(*site, database){
		"file": func(s *site, _ database) {
			s.deploy("killed")
			s.drop("1.csv", "id\n"+numbered(2100, "%d\n", ""))
		},
		"job": func(s *site, db database) {
			s.exec(db, "CREATE TABLE source (id integer)", "INSERT INTO source VALUES "+numbered(2100, "(%d)", ","))
			s.deploy("killed", "targets:", "on_invalid: reject\ntargets:", "channel:", "job: {at: '2099-01-01 00:00', backoff: 1s} #", "format: csv\n", "query: {connection: db, sql: SELECT id FROM source}\n")
			s.runJob()
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			killMidway(t, kittest.Binary(t), start)
		})
	}
}

func killMidway(t *testing.T, binary string, start func(*site, database)) {
	t.Helper()
	testkit.NoRerun(t)
	dir := testkit.DataDir(t)
	up := func() (*nodetest.Process, *site) {
		p := nodetest.Up(t, binary, dir)
		return p, siteOf(t, &nodetest.Node{T: t, API: p.API, Info: node.Info{Dir: dir, Control: p.Control, CA: p.CA, Token: p.Token}})
	}
	process, s := up()
	db, api := s.useDatabase("sqlite"), &partner{statuses: map[string]int{}}
	s.exec(db, "CREATE TABLE copies (id integer CHECK (id <> 7))")
	var killed atomic.Bool
	kill := sync.OnceFunc(func() { process.Kill(); killed.Store(true) })
	s.serve("api", "", func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if api.receive(r.Header.Get("Idempotency-Key"), string(body)); string(body) == `{"id":1500}` {
			kill()
		}
	})
	start(s, db)
	testkit.Eventually(t, "the node is killed", killed.Load)

	_, s = up()
	s.name = "killed"
	s.done(2099, 0, 1)
	s.equal("rejected records", len(s.rejections()), 1)
	s.hasRows(db, "SELECT count(*), count(DISTINCT id) FROM copies", "2099,2099")
	s.received(api, 5, `{"id":1}`, `{"id":1400}`, `{"id":1500}`, `{"id":2100}`)
	s.equal("file", s.read(s.out, "all.csv"), "id\n"+strings.Replace(numbered(2100, "%d\n", ""), "7\n", "", 1))
}
