package testservers

import (
	"net"
	"strconv"
	"syscall"
	"testing"

	"signalbox.internal/build/testkit"
)

// DBOS starts an HTTP server with a DBOS workflow on the PostgreSQL database at the URL. A POST of
// {id, steps} returns when a run with that many steps has completed.
func DBOS(t testing.TB, database string) *Server {
	t.Helper()
	s := &Server{Host: "127.0.0.1", Port: testkit.Port(t), t: t, program: Program(t, "node", "nodejs"), soft: syscall.SIGTERM, hard: syscall.SIGKILL}
	s.args = []string{npmScript(t, "dbos", "server.mjs"), database, strconv.Itoa(s.Port)}
	s.ready = func() error {
		c, err := new(net.Dialer).DialContext(t.Context(), "tcp", s.Address())
		if err != nil {
			return err
		}
		return c.Close()
	}
	t.Cleanup(s.Kill)
	s.Start()
	return s
}
