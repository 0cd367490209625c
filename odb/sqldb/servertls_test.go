package sqldb

import (
	"crypto/tls"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// The certificate of a database server is judged by the clock of the node, not by that of
// its box.
func TestServerCertificateByClock(t *testing.T) {
	t.Parallel()
	later := time.Now().AddDate(5, 0, 0)
	ca := testkit.Issue(t, nil, testkit.Wanted{Subject: "Root", CA: true, From: later.AddDate(0, -1, 0)})
	own := testkit.Issue(t, ca, testkit.Wanted{Hosts: []string{"127.0.0.1"}, From: later.AddDate(0, -1, 0)})
	pair, err := tls.X509KeyPair([]byte(own.Cert), []byte(own.PKCS))
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "ca.crt")
	if err := os.WriteFile(file, []byte(ca.Cert), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, tc := range map[string]struct {
		dsn, options string
		asks         int // bytes that the client sends before TLS; it is answered with an S
	}{
		"Oracle":     {"oracle://u:p@", "?tls=true&connect_timeout=60&tls_ca=" + file, 0},
		"PostgreSQL": {"postgres://u:p@", "?sslmode=verify-full&connect_timeout=60&sslrootcert=" + file, 8},
	} {
		for by, clock := range map[string]func() time.Time{"the system": nil, "the node": func() time.Time { return later }} {
			t.Run(name+" by "+by, func(t *testing.T) {
				t.Parallel()
				l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", testkit.Address(t))
				if err != nil {
					t.Fatal(err)
				}
				trusted := make(chan bool, 1)
				go func() {
					defer func() { _ = l.Close() }()
					conn, err := l.Accept()
					if err != nil {
						return
					}
					defer func() { _ = conn.Close() }()
					if _, err = io.CopyN(io.Discard, conn, int64(tc.asks)); err == nil && tc.asks > 0 {
						_, err = conn.Write([]byte("S"))
					}
					secure := tls.Server(conn, &tls.Config{Certificates: []tls.Certificate{pair}, MinVersion: tls.VersionTLS12})
					if err == nil { // the client speaks only to whom it trusts
						_, err = secure.Read(make([]byte, 1))
					}
					trusted <- err == nil
				}()
				_, err = Open(t.Context(), Config{DSN: tc.dsn + l.Addr().String() + "/d" + tc.options, Clock: clock, Log: slog.New(slog.DiscardHandler)})
				if err == nil {
					t.Error("a server that says nothing was opened")
				}
				if got := <-trusted; got != (clock != nil) {
					t.Errorf("the server is trusted: %t; %v", got, err)
				}
			})
		}
	}
}
