package testservers

import (
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"signalbox.internal/build/testkit"
)

// PgBouncer starts a pooler with two sessions before a PostgreSQL server, in transaction mode: who
// connects to it reaches the server's database as its user, without a password.
// accept lists the settings of a session, with commas, that it takes and ignores; it
// refuses all others but a few.
func PgBouncer(t testing.TB, server *Server, accept string) *Server {
	t.Helper()
	integration(t)
	program, err := find("pgbouncer", "/usr/sbin/pgbouncer")
	if err != nil {
		missing(t, "pgbouncer", err)
	}
	creds := unprivileged(t, "postgres")
	dir := folder(t, creds)
	s := &Server{
		Host: "127.0.0.1", Port: testkit.Port(t), User: server.User, Database: server.Database,
		t: t, program: program, driver: "pgx", creds: creds, soft: os.Interrupt, hard: syscall.SIGTERM,
	}
	s.dsn = fmt.Sprintf("host=%s port=%d user=%s dbname=%s sslmode=disable", s.Host, s.Port, s.User, s.Database)
	conf := filepath.Join(dir, "conf")
	writeFile(t, creds, conf, fmt.Sprintf("[databases]\n%s = host=%s port=%d user=%s password='%s'\n"+
		"[pgbouncer]\nlisten_addr = %s\nlisten_port = %d\nunix_socket_dir =\nauth_type = any\npool_mode = transaction\ndefault_pool_size = 2\nignore_startup_parameters = %s\n",
		s.Database, server.Host, server.Port, server.User, server.Password, s.Host, s.Port, accept))
	s.args = []string{conf}
	t.Cleanup(s.Kill)
	s.Start()
	return s
}
