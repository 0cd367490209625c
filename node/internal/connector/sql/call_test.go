package sql_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
)

type params = map[string]any

// database is a server, or SQLite, on which tests create their own tables.
type database struct {
	driver string
	server *testservers.Server
}

// tables numbers the tables of all tests, because several share a server.
var tables atomic.Int64

// suite runs the tests of transactions, execMany, lists and cursors.
func suite(t *testing.T, driver string, s *testservers.Server) {
	db := &database{driver: driver, server: s}
	switch driver {
	case "postgres":
		t.Run("lost session", func(t *testing.T) { postgresLostSession(t, db) })
		t.Run("blocked write", func(t *testing.T) { postgresBlockedWrite(t, db) })
	case "mysql":
		t.Run("implicit ends", func(t *testing.T) { mysqlImplicitEnds(t, db) })
		t.Run("blocked write", func(t *testing.T) { mysqlBlockedWrite(t, db) })
	}
	for name, test := range map[string]func(*testing.T, *database){
		"commit and rollback": commitAndRollback, "caught error": caughtError, "savepoints": savepoints, "misuse": misuse,
		"deadline": stuckAtDeadline, "end of call": endOfCall, "definition changes": definitionChanges, "node stops": nodeStops,
		"pool of one": poolOfOne, "concurrent calls": concurrentTransactions, "concurrent statements": concurrentStatements,
		"effects": transactionEffects, "execMany": execMany, "lists": lists, "run": runAnything,
		"batches": batches, "write while iterating": writeWhileIterating, "cursor is closed": cursorIsClosed,
	} {
		t.Run(name, func(t *testing.T) { test(t, db) })
	}
}

func TestSQLiteSuite(t *testing.T) {
	t.Parallel()
	suite(t, "sqlite", nil)
}

// rig runs functions as Go services with the connection "db". In statements, TBL is its table.
type rig struct {
	*box
	t       *testing.T
	db      *database
	table   string
	invoker *service.Invoker
	bodies  sync.Map
	last    atomic.Int64
}

func (d *database) rig(t *testing.T, extra string) *rig {
	t.Helper()
	r := &rig{box: newBox(t), t: t, db: d, table: fmt.Sprintf("suite%d", tables.Add(1))}
	if d.server != nil {
		r.Vault["PW"] = d.server.Password
	}
	r.define(extra)
	run, err := sdk.Func("run", func(c *sdk.Ctx, id *int64) (*bool, error) {
		body, _ := r.bodies.Load(*id)
		return new(true), body.(func(*sdk.Ctx) error)(c)
	})
	r.ok(err)
	r.invoker = r.invokerOf(run)
	r.ok(r.call(func(c *sdk.Ctx) error {
		return r.exec(c, "create table TBL (id integer primary key, name varchar(50), price decimal(10,2))")
	}))
	return r
}

func (r *rig) invokerOf(s service.Service) *service.Invoker {
	prepared, err := service.Prepare(service.Compiled("test", s))
	r.ok(err)
	host, err := service.NewHost(r.Operations())
	r.ok(err)
	registry := service.NewRegistry()
	r.ok(registry.Switch([]service.Binding{{Name: s.Spec().Name, From: prepared}}))
	r.t.Cleanup(func() { registry.Close(); prepared.Release() })
	return service.NewInvoker(service.Config{Registry: registry, Host: host, Timeout: testkit.Patience, Log: slog.New(slog.DiscardHandler)})
}

func (r *rig) callService(s service.Service) error {
	_, err := r.invokerOf(s).Invoke(context.Background(), &service.Call{CID: "cid-12345", Service: s.Spec().Name})
	return err
}

func (r *rig) define(extra string) {
	spec := `{"type":"sql","driver":"sqlite","database":"test.sqlite"` + extra + `}`
	if r.db.server != nil {
		spec = serverSpec(r.db.driver, r.db.server, extra)
	}
	r.Put(connectortest.Specs{"db": spec})
}

func (r *rig) sql(text string) string { return strings.ReplaceAll(text, "TBL", r.table) }

func (r *rig) register(body func(*sdk.Ctx) error) int64 {
	id := r.last.Add(1)
	r.bodies.Store(id, body)
	return id
}

func (r *rig) call(body func(*sdk.Ctx) error) error { return r.callIn(context.Background(), body) }

func (r *rig) callIn(ctx context.Context, body func(*sdk.Ctx) error) error {
	_, err := r.invoker.Invoke(ctx, &service.Call{CID: "cid-12345", Service: "run", Input: fmt.Append(nil, r.register(body))})
	return err
}

func (r *rig) nested(c *sdk.Ctx, body func(*sdk.Ctx) error) error {
	_, err := sdk.InvokeAs[bool](c, "run", r.register(body))
	return err
}

func (r *rig) transact(work func(c *sdk.Ctx, tx *sdk.Tx) error) error {
	return r.call(func(c *sdk.Ctx) error {
		return c.SQLTransact("db", func(tx *sdk.Tx) error { return work(c, tx) })
	})
}

func (r *rig) exec(c *sdk.Ctx, text string) error {
	_, err := c.SQLExec("db", r.sql(text), nil)
	return err
}

func (r *rig) insert(tx *sdk.Tx, id int) error {
	_, err := tx.Exec(r.sql("insert into TBL (id) values (:id)"), params{"id": id})
	return err
}

// op runs a host operation on the connection and returns its JSON.
func (r *rig) op(c *sdk.Ctx, name string, args params) (string, error) {
	args["connection"] = "db"
	if text, ok := args["sql"].(string); ok {
		args["sql"] = r.sql(text)
	}
	var out json.RawMessage
	err := c.Host(name, args, &out)
	return string(out), err
}

// field runs an operation that must succeed and returns a string of its result.
func (r *rig) field(c *sdk.Ctx, name string, args params, field string) string {
	r.t.Helper()
	out, err := r.op(c, name, args)
	r.ok(err)
	var result params
	r.ok(json.Unmarshal([]byte(out), &result))
	text, _ := result[field].(string)
	return text
}

// fill inserts the IDs from 1 to n.
func (r *rig) fill(n int) {
	r.t.Helper()
	rows := make([]params, n)
	for i := range rows {
		rows[i] = params{"id": i + 1, "name": fmt.Sprint("name ", i+1)}
	}
	r.ok(r.call(func(c *sdk.Ctx) error {
		_, err := c.SQLExecMany("db", r.sql("insert into TBL (id, name) values (:id, :name)"), rows)
		return err
	}))
}

func idsOf(rows []sdk.Row) string {
	ids := make([]string, len(rows))
	for i, row := range rows {
		ids[i] = fmt.Sprint(row["id"])
	}
	return strings.Join(ids, " ")
}

// has checks the committed IDs of the table.
func (r *rig) has(want string) {
	r.t.Helper()
	r.ok(r.call(func(c *sdk.Ctx) error {
		rows, err := c.SQLQuery("db", r.sql("select id from TBL order by id"), nil)
		if got := idsOf(rows); err == nil && got != want {
			r.t.Errorf("the table has the IDs %q, want %q", got, want)
		}
		return err
	}))
}

func (r *rig) ok(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Errorf("unexpected error: %v", err)
	}
}

// fails checks a detail and a part of the message of an error.
func (r *rig) fails(err error, key, value, part string) {
	r.t.Helper()
	if e := service.AsError(err); e == nil || connectortest.Detail(e, key) != value || !strings.Contains(e.Message, part) {
		r.t.Errorf("got the error %#v, want %s=%s and a message with %q", e, key, value, part)
	}
}
