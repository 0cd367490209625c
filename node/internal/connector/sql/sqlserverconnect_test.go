package sql

import (
	"context"
	"database/sql"
	"errors"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testservers/tdswire"
	"signalbox.internal/node/internal/platform/netguard"
	"signalbox.internal/odb"
)

func TestSQLServerInstances(t *testing.T) {
	t.Parallel()
	server := tdswire.Start(t, tdswire.Config{})
	port := strconv.Itoa(server.Port)
	const listed = "\x05\x00\x00ServerName;DB;InstanceName;ERP;IsClustered;No;Version;16.0;"
	for name, tc := range map[string]struct {
		browser, wantErr string
		port             int
	}{
		"found":       {browser: listed + "tcp;" + port + ";;"},
		"without TCP": {browser: listed + "np;pipe;;", wantErr: "reports no TCP port"},
		"bad port":    {browser: listed + "tcp;99999;;", wantErr: "reports no TCP port"},
		"no Browser":  {wantErr: "start the Browser, or set port"},
		"blocked":     {browser: "blocked", wantErr: "is not allowed"},
		"with a port": {browser: "blocked", port: server.Port},
	} {
		dial := func(ctx context.Context, network, address string) (net.Conn, error) {
			switch {
			case network+address == "tcpdb.example:"+port:
				return new(net.Dialer).DialContext(ctx, network, "127.0.0.1:"+port)
			case network+address != "udpdb.example:1434" || tc.browser == "blocked":
				return nil, &netguard.Error{Addr: netip.MustParseAddr("127.0.0.1"), Kind: "loopback"}
			}
			near, far := net.Pipe()
			go func() {
				defer far.Close()
				request := make([]byte, 40)
				if n, _ := far.Read(request); string(request[:n]) == "\x04ERP\x00" && tc.browser != "" {
					_, _ = far.Write([]byte(tc.browser))
				}
			}()
			return near, nil
		}
		connect, _, err := openSQLServer(sqlConfig{dial: dial, password: func() (string, error) { return "pw", nil }, spec: &odb.OutgoingSpec{
			Host: `db.example\ERP`, Port: tc.port, Username: `CORP\ada`, Options: map[string]string{"encrypt": "false"}, ConnectTimeout: odb.Duration(time.Hour),
		}})
		if err != nil {
			t.Fatal(err)
		}
		conn, err := connect(t.Context())
		if err == nil {
			err = conn.Close()
		}
		if (err == nil) != (tc.wantErr == "") || err != nil && !strings.Contains(err.Error(), tc.wantErr) {
			t.Errorf("%s: %v, want %q", name, err, tc.wantErr)
		}
	}
	if got := server.Sent(""); len(got) != 2 || got[0].Text != "NTLM" {
		t.Errorf("the logins of a domain user are %+v, want two with NTLM", got)
	}
}

func TestSQLServerRedirectIsGuarded(t *testing.T) {
	t.Parallel()
	replica := tdswire.Start(t, tdswire.Config{})
	listener := tdswire.Start(t, tdswire.Config{Login: func(r *tdswire.Response) { r.Redirect("127.0.0.1", replica.Port) }})
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		if address != "127.0.0.1:"+strconv.Itoa(listener.Port) {
			return nil, &netguard.Error{Addr: netip.MustParseAddr("127.0.0.1"), Kind: "loopback"}
		}
		return new(net.Dialer).DialContext(ctx, network, address)
	}
	connect, _, err := openSQLServer(sqlConfig{dial: dial, password: func() (string, error) { return "pw", nil }, spec: &odb.OutgoingSpec{
		Host: "127.0.0.1", Port: listener.Port, Username: "u", Options: map[string]string{"encrypt": "false"},
	}})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := connect(t.Context()); !errors.As(err, new(*netguard.Error)) || len(replica.Sent("")) > 0 {
		t.Errorf("connect returned %v, and the blocked server received %+v", err, replica.Sent(""))
	}
}

// Every parameter of any batch gets exactly one type.
func FuzzSQLServerTypes(f *testing.F) {
	for _, seed := range []string{
		"EXEC @s = a.b.[c]]] @x = :p OUTPUT, :q SELECT :r", "exec", "EXEC :p", "insert(:p", "merge insert (a) values (:p);;", "select @@a, ##b, [] where x like :p", "exec p. :a", "select [:a], :b", "insert t values (:a)", "insert into",
	} {
		f.Add(seed)
	}
	server := tdswire.Start(f, tdswire.Config{})
	spec := &odb.OutgoingSpec{Host: "127.0.0.1", Port: server.Port, Username: "u", Options: map[string]string{"encrypt": "false"}}
	connect, d, err := openSQLServer(sqlConfig{spec: spec, dial: new(net.Dialer).DialContext, password: func() (string, error) { return "", nil }})
	if err != nil {
		f.Fatal(err)
	}
	db := sql.OpenDB(opener{connect: connect})
	f.Cleanup(func() { _ = db.Close() })
	f.Fuzz(func(t *testing.T, text string) {
		parsed, err := parseSQL(text, d.lexis)
		if err != nil {
			return
		}
		low, written := tokensOf(text, d.lexis)
		types, err := sqlServerTypes(t.Context(), db, low, written)
		if want := len(shapeOf(parsed, d.mark, false).names); err != nil || len(types) != want {
			t.Errorf("%d types for %d parameters in %q: %v", len(types), want, text, err)
		}
	})
}
