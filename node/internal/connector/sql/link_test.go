package sql

import (
	"context"
	"encoding/json"
	"log/slog"
	"net"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// localHost is the host of definitions that need neither secrets nor a network.
type localHost struct{ connector.Host }

func (localHost) Name() string      { return "db" }
func (localHost) Log() *slog.Logger { return slog.New(slog.DiscardHandler) }

// Values of every Go type go in, and come out as what the column is.
func TestValuesOfGo(t *testing.T) {
	t.Parallel()
	spec, err := odb.Decode("outgoing", []byte(`{"type":"sql","driver":"sqlite","database":"test.sqlite",
		"init":["create table if not exists t (id integer primary key, a text, b blob)"]}`))
	if err != nil {
		t.Fatal(err)
	}
	db, err := open(spec.(*odb.OutgoingSpec), localHost{}, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	ctx := context.Background()
	r, err := db.Exec(ctx, statement{SQL: "insert into t (a, b) values (:a, :b)", Params: map[string]any{"a": json.Number("1.50"), "b": []byte{1}}})
	if err != nil || r.Affected != 1 || r.LastID == nil || *r.LastID != 1 {
		t.Fatalf("exec = %+v, %v", r, err)
	}
	rows, err := db.Query(ctx, statement{SQL: "select a, b, 9007199254740993 as n from t where id = :id", Params: map[string]any{"id": uint64(1)}})
	if err != nil {
		t.Fatal(err)
	}
	if rows.Rows[0][0] != "1.5" || string(rows.Rows[0][1].([]byte)) != "\x01" || rows.Rows[0][2] != int64(9007199254740993) {
		t.Errorf("rows = %#v", rows.Rows)
	}
	results, err := db.Transaction(ctx, nil, []statement{{SQL: "delete from t"}, {SQL: "select * from t", Query: true}})
	if err != nil || len(results) != 2 {
		t.Fatalf("transaction = %v, %v", results, err)
	}
	if got := results[1].(resultSet); len(got.Rows) != 0 || len(got.Columns) != 3 {
		t.Errorf("rows = %+v", got)
	}
	_, err = db.Exec(ctx, statement{SQL: "select :a", Params: map[string]any{"a": struct{}{}}})
	if service.AsError(err).Code != service.CodeArguments {
		t.Errorf("a struct as parameter: %v", err)
	}
}

func TestUnknownHostIsReportedOnce(t *testing.T) {
	t.Parallel()
	conf, err := postgresConfig(&odb.OutgoingSpec{Host: "db.invalid"})
	if err != nil {
		t.Fatal(err)
	}
	conf.LookupFunc = func(_ context.Context, host string) ([]string, error) {
		return nil, &net.DNSError{Name: host, Err: "no such host"}
	}
	_, err = pgx.ConnectConfig(t.Context(), conf)
	got := (&link{dialect: postgresDialect(true)}).connectFailure(err).Error()
	if strings.Count(got, "lookup db.invalid: no such host") != 1 {
		t.Errorf("got %q, want the cause once", got)
	}
}
