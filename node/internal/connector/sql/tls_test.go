package sql_test

import (
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers/tdswire"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/odb"
)

func testConnection(t *testing.T, driver string, port any, extra string) connectionapi.ConnectionTest {
	t.Helper()
	decoded, err := odb.Decode("outgoing", json.RawMessage(fmt.Sprintf(
		`{"type":"sql","driver":%q,"host":"127.0.0.1","port":%v,"database":"d","username":"u","allow":["127.0.0.1"],"connect_timeout":"1m"%s}`, driver, port, extra)))
	if err != nil {
		t.Fatal(err)
	}
	return newBox(t).Test(t.Context(), "db", decoded.(*odb.OutgoingSpec))
}

// tlsPeer starts TLS as a server of the driver does. It reports whether a client completed the handshake.
func tlsPeer(t *testing.T, driver string, conf *tls.Config) (port any, trusted func() bool) {
	if driver == "sqlserver" {
		s := tdswire.Start(t, tdswire.Config{TLS: conf})
		return s.Port, func() bool { return len(s.Sent("LOGIN")) > 0 }
	}
	var completed atomic.Bool
	_, port, _ = net.SplitHostPort(connectortest.ServeConns(t, nil, func(conn net.Conn) {
		defer conn.Close()
		switch driver {
		case "postgres":
			_, _ = io.CopyN(io.Discard, conn, 8)
			_, _ = conn.Write([]byte("S"))
		case "mysql": // a greeting that offers protocol 4.1 and TLS
			greeting := slices.Concat([]byte("\x0a8.0\x00"), make([]byte, 13), []byte{1, 0x8a, 45, 2, 0, 0, 0, 21}, make([]byte, 23), []byte("mysql_native_password\x00"))
			_, _ = conn.Write(append([]byte{byte(len(greeting)), 0, 0, 0}, greeting...))
			_, _ = io.CopyN(io.Discard, conn, 36)
		}
		if tls.Server(conn, conf).HandshakeContext(t.Context()) == nil {
			completed.Store(true)
		}
	}))
	return port, completed.Load
}

func TestCAPerConnection(t *testing.T) {
	t.Parallel()
	ca, other := testkit.Issue(t, nil, testkit.Wanted{Subject: "Root", CA: true}), testkit.Issue(t, nil, testkit.Wanted{Subject: "Other", CA: true})
	serverFor := func(host string) *tls.Config {
		own := testkit.Issue(t, ca, testkit.Wanted{Hosts: []string{host}})
		return &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{own.Leaf.Raw}, PrivateKey: own.Key}}}
	}
	byAddress, byName := serverFor("127.0.0.1"), serverFor("db.example")
	trusting := func(ca *testkit.Issued, more string) string { return fmt.Sprintf(`,"tls":{"ca":%q%s}`, ca.Cert, more) }
	const verifyCA = `,"options":{"sslmode":"verify-ca"}`
	for name, tc := range map[string]struct {
		server   *tls.Config
		settings string
		trusted  bool
	}{
		"its CA":                {byAddress, trusting(ca, ""), true},
		"another CA":            {byAddress, trusting(other, ""), false},
		"another name":          {byName, trusting(ca, ""), false},
		"server_name":           {byName, trusting(ca, `,"server_name":"db.example"`), true},
		"wrong server_name":     {byAddress, trusting(ca, `,"server_name":"db.example"`), false},
		"server_name, wrong CA": {byName, trusting(other, `,"server_name":"db.example"`), false},
		"skip_verify":           {byName, `,"tls":{"skip_verify":true}`, true},
		"verify-ca":             {byName, trusting(ca, "") + verifyCA, true},
		"verify-ca, wrong CA":   {byName, trusting(other, "") + verifyCA, false},
	} {
		for _, driver := range []string{"postgres", "mysql", "oracle", "sqlserver"} {
			if driver != "postgres" && strings.Contains(tc.settings, verifyCA) {
				continue
			}
			t.Run(driver+" "+name, func(t *testing.T) {
				port, trusted := tlsPeer(t, driver, tc.server)
				got := testConnection(t, driver, port, tc.settings)
				if trusted() != tc.trusted || !tc.trusted && (got.Step != "TLS" || !strings.Contains(got.Error, "tls.ca")) {
					t.Errorf("trusted: %t, want %t; %+v", trusted(), tc.trusted, got)
				}
			})
		}
	}
}

func TestCAAllowsNoPlaintext(t *testing.T) {
	t.Parallel()
	var continued atomic.Bool
	_, port, _ := net.SplitHostPort(connectortest.ServeConns(t, nil, func(conn net.Conn) {
		defer conn.Close()
		first := make([]byte, 8)
		_, _ = io.ReadFull(conn, first)
		if first[3] != 8 { // not PostgreSQL's request for TLS
			continued.Store(true)
		}
		_, _ = conn.Write([]byte("N"))
	}))
	if got := testConnection(t, "postgres", port, `,"tls":{"server_name":"db"}`); got.OK || continued.Load() {
		t.Errorf("the login was sent without TLS: %+v", got)
	}
}

func TestTLSContradictions(t *testing.T) {
	t.Parallel()
	const server = `"host":"h","username":"u","tls":{"server_name":"db"},`
	for spec, want := range map[string]string{
		server + `"driver":"postgres","options":{"sslmode":"prefer"}`: "contradicts",
		server + `"driver":"mysql","options":{"tls":"skip-verify"}`:   "contradicts",
		server + `"driver":"oracle","options":{"SSL VERIFY":"false"}`: "contradicts",
		server + `"driver":"sqlserver","options":{"encrypt":"false"}`: "contradicts",
		`"driver":"sqlite","tls":{"skip_verify":true}`:                "does not apply",
		`"driver":"sqlite","tls":{"legacy":true}`:                     "does not apply",
		`"driver":"sqlite","tls":{"max_version":"1.2"}`:               "does not apply",
		`"driver":"sqlserver","host":"h"`:                             "is required for sqlserver",
		`"driver":"postgres","host":"h","tls":{"mode":"none"}`:        "options decide",
	} {
		if _, err := odb.Decode("outgoing", json.RawMessage(`{"type":"sql","database":"d",`+spec+`}`)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", spec, err, want)
		}
	}
}
