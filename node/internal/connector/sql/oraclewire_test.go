package sql_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testservers/oraclewire"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/sql/sqltest"
	"signalbox.internal/node/service"
)

const oracleCatalog = `
	CREATE TABLE orders (id INTEGER, updated_at TEXT);
	INSERT INTO orders VALUES (1, '2027-01-04 08:00:00');
	CREATE VIEW bookings AS SELECT * FROM orders;
	CREATE VIEW circle AS SELECT * FROM orders;
	CREATE TABLE all_tab_columns (owner, table_name, column_name, data_type, column_id);
	INSERT INTO all_tab_columns VALUES ('APP', 'ORDERS', 'ID', 'NUMBER', 1), ('APP', 'ORDERS', 'UPDATED_AT', 'DATE', 2),
		('ERP', 'B', 'UPDATED_AT', 'TIMESTAMP(6) WITH TIME ZONE', 2), ('ERP', 'OTHER', 'UPDATED_AT', 'VARCHAR2', 2);
	CREATE TABLE all_synonyms (owner, synonym_name, table_owner, table_name, db_link);
	INSERT INTO all_synonyms VALUES ('PUBLIC', 'BOOKINGS', 'ERP', 'OTHER', NULL), ('APP', 'BOOKINGS', 'ERP', 'A', NULL),
		('ERP', 'A', 'ERP', 'B', NULL), ('PUBLIC', 'API', 'ERP', 'SALES', NULL), ('APP', 'CIRCLE', 'APP', 'CIRCLE', NULL);
	CREATE TABLE all_arguments (owner, package_name, object_name, argument_name, data_type, position, data_level);
	INSERT INTO all_arguments VALUES ('APP', NULL, 'ADD_ROW', 'DUE', 'DATE', 1, 0),
		('ERP', 'SALES', 'BOOK', 'NOTE', 'VARCHAR2', 1, 0), ('ERP', 'SALES', 'BOOK', 'DUE', 'TIMESTAMP', 2, 0)`

// onOracle connects to a stand-in through the real driver.
func onOracle(t *testing.T) (*box, *oraclewire.Server) {
	t.Helper()
	server, b := oraclewire.Start(t, oracleCatalog), newBox(t)
	b.Vault["PW"] = "secret"
	b.Put(connectortest.Specs{"db": fmt.Sprintf(`{"type":"sql","driver":"oracle","host":"127.0.0.1","port":%d,"database":"XE","username":"app",`+
		`"password":{"ref":"env:PW"},"allow":["127.0.0.1/32"],"connect_timeout":"1m","query_timeout":"1m"}`, server.Port)})
	return b, server
}

func withValue(text, value string) string {
	return fmt.Sprintf(`{"connection":"db","sql":%q,"params":{"v":%q}}`, text, value)
}

func TestOracleCommitsOutsideTransactions(t *testing.T) {
	t.Parallel()
	b, server := onOracle(t)
	for _, text := range []string{
		"INSERT INTO t VALUES (:v)", "CALL add_row(:v)", "BEGIN add_row(:v); END;", "<<main>> BEGIN add_row(:v); END;",
		"-- the customer's order\nINSERT INTO t VALUES (:v)", "/* customer's */ INSERT INTO t VALUES (:v)",
	} {
		for _, operation := range []string{"sql.exec", "sql.query"} {
			if operation == "sql.query" && strings.Contains(text, "INSERT") {
				continue // the driver rejects it
			}
			b.Must(operation, withValue(text, "a"))
			if got := server.Query("DELETE FROM t RETURNING v"); got != "a" {
				t.Errorf("%s of %q committed %q, want a", operation, text, got)
			}
		}
	}
	b.Must("sql.query", withValue("SELECT id FROM orders WHERE id = :v FOR UPDATE", "1"))
	server.Query("DELETE FROM orders") // fails while the session holds its lock
}

func TestOracleDoesNotRepeatWrites(t *testing.T) {
	t.Parallel()
	const insert = "INSERT INTO t VALUES (:v)"
	b, server := onOracle(t)
	if got := b.Must("sql.exec", withValue(insert, oraclewire.CutAfterResponse)); !strings.Contains(got, `"affected":1`) {
		t.Errorf("a confirmed write returned %s", got)
	}
	for _, args := range []string{withValue(insert, oraclewire.CutBeforeResponse), withValue("CALL add_row(:v)", oraclewire.CutAfterResponse)} {
		if err := b.Refused("sql.exec", args, service.CodeOutgoing, "may have taken effect"); connectortest.Detail(err, "sent") != "true" {
			t.Errorf("the details of an unconfirmed write are %v", err.Details)
		}
	}
	if got, want := server.Query("SELECT v FROM t"), oraclewire.CutAfterResponse+" "+oraclewire.CutBeforeResponse; got != want {
		t.Errorf("the table contains %q, want %q", got, want)
	}
}

func TestOracleBindsTimes(t *testing.T) {
	t.Parallel()
	b, server := onOracle(t)
	const text, plain, zoned = oraclewire.Varchar, oraclewire.Timestamp, oraclewire.TimestampTZ
	for statement, want := range map[string][]byte{
		"SELECT id FROM orders WHERE updated_at = :v":       {plain},
		"SELECT id FROM bookings b WHERE b.updated_at = :v": {zoned},
		"SELECT id FROM circle WHERE updated_at = :v":       {text},
		"BEGIN add_row(:v); END;":                           {plain},
		"CALL app.add_row(:v)":                              {plain},
		"CALL unknown(:v)":                                  {text},
		"BEGIN api.book(:v, :v); END;":                      {text, plain},
		"BEGIN erp.sales.book(due => :v, note => :v); END;": {plain, text},
		"BEGIN api.book(nvl('a', 'b'), :v); END;":           {plain},
	} {
		before := len(server.Sent())
		got := b.Must("sql.query", withValue(statement, "2027-01-04T09:00:00+01:00"))
		sent := server.Sent()[before:]
		i := slices.IndexFunc(sent, func(s oraclewire.Statement) bool { return len(s.Types) > 0 && !strings.Contains(s.Text, " all_") })
		if i < 0 || !slices.Equal(sent[i].Types, want) {
			t.Errorf("%s sent %+v, want the types %v", statement, sent, want)
		}
		if strings.HasPrefix(statement, "SELECT") && want[0] != text && !strings.Contains(got, `"1"`) {
			t.Errorf("%s returned %s, want the row of 08:00 UTC", statement, got)
		}
	}
}

func TestOraclePositionSkipsNoRows(t *testing.T) {
	t.Parallel()
	b, server := onOracle(t)
	rig := &tableRig{sourceDB: &sourceDB{Database: &sqltest.Database{Driver: "oracle"}}, t: t, box: b, table: "orders", cursor: &memoryCursor{entries: map[string][]byte{}}}
	s := rig.open(byPosition + `,"position_column":"updated_at","overlap":"0s"`)
	s.settle(connector.Done, s.rows(1)...)
	server.Query("INSERT INTO orders VALUES (2, '2027-01-04 08:10:00'), (3, '2027-01-04 08:40:00'), (4, '2027-01-04 09:30:00')")
	s.settle(connector.Done, s.rows(2, 3, 4)...)
}
