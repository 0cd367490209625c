package sqldb

import (
	"database/sql"
	"fmt"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers/oraclewire"
	"signalbox.internal/odb"
)

// The ODB's connections commit only outside transactions, and never repeat a write. Time zones
// cannot affect the ODB, which stores times as integers.
func TestOracleConnectionsOnTheWire(t *testing.T) {
	t.Parallel()
	server := oraclewire.Start(t, "")
	connector, err := oracleConnector(odb.DSN{Hosts: []string{fmt.Sprint("127.0.0.1:", server.Port)}, Database: "XE", User: "odb", Password: "secret"}, time.Now)
	if err != nil {
		t.Fatal(err)
	}
	db := sql.OpenDB(connector)
	defer db.Close()
	expect := func(want string) {
		t.Helper()
		if got := server.Query("DELETE FROM t RETURNING v"); got != want {
			t.Errorf("committed %q, want %q", got, want)
		}
	}
	const call, insert = "CALL add_row(:1)", "INSERT INTO t VALUES (:1)"
	tx, err := db.Begin()
	if err == nil {
		_, err = tx.Exec(call, "undone")
	}
	if err != nil || tx.Rollback() != nil {
		t.Fatal(err)
	}
	if _, err := db.Exec(call, "a"); err != nil {
		t.Fatal(err)
	}
	expect("a")
	// The stand-in has no temporary LOBs, so a body can arrive only in the statement itself.
	if _, err := db.Exec(insert, oracleDialect().blob([]byte("body"))); err != nil {
		t.Errorf("a small body: %v", err)
	}
	expect("body")
	if _, raw := oracleDialect().blob(make([]byte, maxOracleRaw+1)).([]byte); raw {
		t.Error("a body that exceeds RAW is not bound as a BLOB")
	}
	if _, err := db.Exec(insert, oraclewire.CutBeforeResponse); err == nil || classifyOracle(err) != classAway {
		t.Errorf("an unconfirmed write returned %v", err)
	}
	expect(oraclewire.CutBeforeResponse)

	if err := db.Ping(); err != nil {
		t.Fatal(err)
	}
	server.Disconnect()
	closed := time.Now()
	testkit.Eventually(t, "the connection has been idle for a second", func() bool { return time.Since(closed) > time.Second })
	if _, err := db.Exec(insert, "b"); err != nil {
		t.Errorf("a write after the server closed an idle connection: %v", err)
	}
	expect("b")
}
