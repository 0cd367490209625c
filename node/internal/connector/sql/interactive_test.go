package sql_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
)

var errGiveUp = sdk.Errorf(409, "test.give_up", "giving up")

const oneConnection = `,"max_open":1`

func commitAndRollback(t *testing.T, db *database) {
	testkit.NoRerun(t)
	r := db.rig(t, "")
	r.ok(r.transact(func(_ *sdk.Ctx, tx *sdk.Tx) error {
		r.ok(r.insert(tx, 1))
		if row, err := tx.One(r.sql("select id from TBL"), nil); err != nil || fmt.Sprint(row["id"]) != "1" {
			t.Errorf("the transaction reads %v, %v", row, err)
		}
		r.has("")
		return nil
	}))
	r.fails(r.transact(func(_ *sdk.Ctx, tx *sdk.Tx) error { return errors.Join(r.insert(tx, 2), errGiveUp) }), "", "", "giving up")
	r.fails(r.transact(func(_ *sdk.Ctx, tx *sdk.Tx) error { r.ok(r.insert(tx, 3)); panic("bug") }), "", "", "the service failed")
	r.has("1")
}

func caughtError(t *testing.T, db *database) {
	testkit.NoRerun(t)
	r := db.rig(t, oneConnection)
	var after error
	err := r.transact(func(_ *sdk.Ctx, tx *sdk.Tx) error {
		r.ok(r.insert(tx, 1))
		r.fails(r.insert(tx, 1), "constraint", "unique", "")
		after = r.insert(tx, 2)
		return nil
	})
	if db.driver == "postgres" {
		r.fails(after, "reason", "aborted", "duplicate key")
		r.fails(err, "reason", "aborted", "rolled back instead of committed")
		r.has("")
		return
	}
	r.ok(errors.Join(after, err))
	r.has("1 2")
}

func savepoints(t *testing.T, db *database) {
	r := db.rig(t, "")
	r.ok(r.transact(func(_ *sdk.Ctx, tx *sdk.Tx) error {
		exec := func(text string) error { _, err := tx.Exec(text, nil); return err }
		r.ok(errors.Join(r.insert(tx, 1), exec("savepoint s"), r.insert(tx, 2)))
		r.fails(r.insert(tx, 1), "constraint", "unique", "")
		r.fails(exec("rollback"), "", "", "not allowed")
		r.fails(exec("commit"), "", "", "return from the callback to commit")
		return errors.Join(exec("rollback to savepoint s"), exec("release savepoint s"), r.insert(tx, 3))
	}))
	r.has("1 3")
	r.fails(r.call(func(c *sdk.Ctx) error { return r.exec(c, "savepoint s") }), "", "", "not allowed")
}

func misuse(t *testing.T, db *database) {
	r := db.rig(t, "")
	var escaped *sdk.Tx
	r.ok(r.call(func(c *sdk.Ctx) error {
		r.ok(c.SQLTransact("db", func(tx *sdk.Tx) error {
			escaped = tx
			r.fails(r.exec(c, "delete from TBL"), "reason", "in_transaction", "use its tx")
			r.fails(c.SQLTransact("db", nil), "reason", "in_transaction", "")
			r.fails(c.SQLTransaction("db", sdk.Statement{SQL: "select 1"}), "reason", "in_transaction", "")
			r.ok(r.nested(c, func(c *sdk.Ctx) error { return r.exec(c, "select id from TBL") }))
			err := r.nested(c, func(c *sdk.Ctx) error { return r.exec(c, "delete from TBL") })
			if db.driver == "sqlite" {
				r.fails(err, "reason", "locked", "one writer")
			} else {
				r.ok(err)
			}
			return r.insert(tx, 1)
		}))
		r.fails(r.insert(escaped, 2), "reason", "ended", "already ended")
		id := r.field(c, "sql.begin", params{}, "transaction")
		r.fails(r.call(func(other *sdk.Ctx) error {
			_, err := r.op(other, "sql.commit", params{"transaction": id})
			return err
		}), "reason", "ended", "")
		return nil
	}))
	r.has("1")
}

// The only connection becomes free while the service is still stuck.
func stuckAtDeadline(t *testing.T, db *database) {
	r := db.rig(t, oneConnection)
	for limit, begun := 100*time.Millisecond, false; !begun && limit < testkit.Patience; limit *= 2 {
		ctx, cancel := context.WithTimeout(t.Context(), limit)
		err := r.callIn(ctx, func(c *sdk.Ctx) error {
			return c.SQLTransact("db", func(tx *sdk.Tx) error {
				if err := r.insert(tx, 1); err != nil {
					return err
				}
				begun = true
				r.has("")
				return nil
			})
		})
		cancel()
		if e := service.AsError(err); e == nil || e.Code != service.CodeTimeout {
			t.Errorf("got %v, want a timeout", err)
		}
	}
	r.has("")
}

func endOfCall(t *testing.T, db *database) {
	testkit.NoRerun(t)
	r := db.rig(t, oneConnection)
	write := func(c *sdk.Ctx, scoped bool, row int) (id string) {
		err := r.nested(c, func(c *sdk.Ctx) error {
			id = r.field(c, "sql.begin", params{"scoped": scoped}, "transaction")
			return r.nested(c, func(c *sdk.Ctx) error {
				_, err := r.op(c, "sql.exec", params{"transaction": id, "sql": "insert into TBL (id) values (:id)", "params": params{"id": row}})
				return err
			})
		})
		if scoped {
			r.fails(err, "", "", "returned before its transaction had ended")
		} else {
			r.ok(err)
		}
		return id
	}
	r.ok(r.call(func(c *sdk.Ctx) error {
		_, err := r.op(c, "sql.commit", params{"transaction": write(c, true, 1)})
		r.fails(err, "reason", "ended", "")
		_, err = r.op(c, "sql.commit", params{"transaction": write(c, false, 2)})
		if problems := r.Problems(); len(problems) > 0 {
			t.Errorf("a committed transaction has the problems %v", problems)
		}
		write(c, false, 3)
		return err
	}))
	if problems := r.Problems(); len(problems) != 1 || !strings.Contains(problems[0].Reason, "without committing") {
		t.Errorf("an abandoned transaction has the problems %v", problems)
	}
	r.has("2")
	if n := strings.Count(r.Log.String(), "still open at the end of its call"); n != 2 {
		t.Errorf("the log has %d warnings, want 2", n)
	}
}

func definitionChanges(t *testing.T, db *database) {
	testkit.NoRerun(t)
	r := db.rig(t, "")
	r.ok(r.transact(func(_ *sdk.Ctx, tx *sdk.Tx) error {
		r.ok(r.insert(tx, 1))
		r.define(oneConnection)
		r.ok(r.insert(tx, 2))
		r.has("")
		r.Put(connectortest.Specs{})
		r.Refused("sql.query", `{"connection":"db","sql":"select 1"}`, service.CodeNoOut, "not found")
		return r.insert(tx, 3)
	}))
	r.define("")
	r.has("1 2 3")
}

func nodeStops(t *testing.T, db *database) {
	r := db.rig(t, "")
	r.fails(r.transact(func(_ *sdk.Ctx, tx *sdk.Tx) error {
		r.ok(r.insert(tx, 1))
		return r.Close()
	}), "", "", "the node is stopping")
	next := db.rig(t, "")
	if db.server != nil {
		next.table = r.table
		next.fill(1) // it would wait for the lock of an open transaction
	}
}

func poolOfOne(t *testing.T, db *database) {
	r := db.rig(t, oneConnection)
	r.ok(r.transact(func(c *sdk.Ctx, tx *sdk.Tx) error {
		r.fails(r.nested(c, func(c *sdk.Ctx) error { return r.exec(c, "select 1") }), "reason", "pool_exhausted", "increase max_open")
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
		defer cancel()
		_, err := r.Do(ctx, "sql.query", `{"connection":"db","sql":"select 1"}`)
		r.fails(err, "", "", "hold every connection of the pool (max_open is 1)")
		if h, err := r.Ping(t.Context(), "db"); err != nil || h.State != outgoing.Up {
			t.Errorf("health with a busy pool: %+v, %v", h, err)
		}
		return r.insert(tx, 1)
	}))
	r.has("1")
}

// Sibling calls wait for each other's connections; that is not a deadlock.
func concurrentTransactions(t *testing.T, db *database) {
	testkit.NoRerun(t)
	r := db.rig(t, `,"max_open":2`)
	r.fill(1)
	lock := " for update"
	if db.driver == "sqlite" {
		lock = ""
	}
	increment := func(c *sdk.Ctx) error {
		return c.SQLTransact("db", func(tx *sdk.Tx) error {
			row, err := tx.One(r.sql("select coalesce(price, 0) as price from TBL where id = 1"+lock), nil)
			if err == nil {
				_, err = tx.Exec(r.sql("update TBL set price = cast(:price as decimal(10,2)) + 1"), params(row))
			}
			return err
		})
	}
	r.ok(r.call(func(c *sdk.Ctx) error {
		var calls sync.WaitGroup
		for range 8 {
			calls.Go(func() { r.ok(r.nested(c, increment)) })
		}
		calls.Wait()
		return r.exec(c, "delete from TBL where price = 8")
	}))
	r.has("")
}

func concurrentStatements(t *testing.T, db *database) {
	r := db.rig(t, "")
	r.ok(r.transact(func(_ *sdk.Ctx, tx *sdk.Tx) error {
		var statements sync.WaitGroup
		for i := range 6 {
			statements.Go(func() {
				r.ok(r.insert(tx, i))
				for _, err := range tx.Batches(r.sql("select id from TBL"), nil, 1) {
					r.ok(err)
				}
			})
		}
		statements.Wait()
		return nil
	}))
	r.has("0 1 2 3 4 5")
}

// watcher is a service that reports whether its body may have changed another system.
type watcher struct {
	body func(run func(op, args string) string, happened func() bool)
}

func (watcher) Spec() service.Spec { return service.Spec{Name: "watch"} }

func (w watcher) Handle(ctx context.Context, c *service.Call) (out []byte, err error) {
	w.body(func(op, args string) string {
		result, failure := c.Host(ctx, op, []byte(`{"connection":"db"`+args+`}`))
		err = errors.Join(err, failure)
		return string(result)
	}, c.WatchEffects())
	return []byte("null"), err
}

func transactionEffects(t *testing.T, db *database) {
	r := db.rig(t, "")
	for _, tc := range []struct {
		sql, end      string
		before, after bool
	}{
		{"select id from TBL", "sql.commit", false, false},
		{"savepoint s", "sql.commit", false, false},
		{"insert into TBL (id) values (1)", "sql.rollback", true, false},
		{"insert into TBL (id) values (1)", "sql.commit", true, true},
	} {
		r.ok(r.callService(watcher{func(run func(op, args string) string, happened func() bool) {
			in := "," + strings.Trim(run("sql.begin", ""), "{}")
			run("sql.run", in+`,"sql":"`+r.sql(tc.sql)+`"`)
			before := happened()
			run(tc.end, in)
			if before != tc.before || happened() != tc.after {
				t.Errorf("%s: effect is %t before and %t after %s", tc.sql, before, happened(), tc.end)
			}
		}}))
	}
}

func TestSQLiteEndsTransaction(t *testing.T) {
	t.Parallel()
	testkit.NoRerun(t)
	r := (&database{driver: "sqlite"}).rig(t, oneConnection)
	r.fails(r.transact(func(_ *sdk.Ctx, tx *sdk.Tx) error {
		r.ok(r.insert(tx, 1))
		_, err := tx.Exec(r.sql("insert or rollback into TBL (id) values (1)"), nil)
		r.fails(err, "constraint", "unique", "db: UNIQUE constraint failed")
		r.fails(r.insert(tx, 2), "reason", "aborted", "")
		return nil
	}), "reason", "aborted", "")
	r.ok(r.call(func(c *sdk.Ctx) error {
		return r.exec(c, "create table child (id integer references TBL deferrable initially deferred)")
	}))
	r.fails(r.transact(func(_ *sdk.Ctx, tx *sdk.Tx) error {
		_, err := tx.Exec("insert into child values (9)", nil)
		r.ok(errors.Join(err, r.insert(tx, 3)))
		return nil
	}), "outcome", "", "FOREIGN KEY")
	r.has("")
}

// mysqlImplicitEnds checks that no statement runs with autocommit after MySQL has ended the
// transaction.
func mysqlImplicitEnds(t *testing.T, db *database) {
	testkit.NoRerun(t)
	r := db.rig(t, oneConnection)
	r.fails(r.transact(func(_ *sdk.Ctx, tx *sdk.Tx) error {
		_, err := tx.Exec(r.sql("alter table TBL add extra integer"), nil)
		return errors.Join(err, r.insert(tx, 1), errGiveUp)
	}), "", "", "giving up")
	r.ok(r.call(func(c *sdk.Ctx) error { return r.exec(c, "insert into TBL (id) values (1), (2)") }))
	r.define("")
	r.has("1 2")

	var locked, calls sync.WaitGroup
	locked.Add(2)
	results := make([]error, 2)
	for i := range results {
		calls.Go(func() {
			results[i] = r.transact(func(_ *sdk.Ctx, tx *sdk.Tx) error {
				_, err := tx.Exec(r.sql("update TBL set name = 'x' where id = :id"), params{"id": 1 + i})
				r.ok(err)
				locked.Done()
				locked.Wait()
				_, _ = tx.Exec(r.sql("update TBL set name = 'y' where id = :id"), params{"id": 2 - i})
				_ = r.insert(tx, 3+i)
				return nil
			})
		})
	}
	calls.Wait()
	victim := 0
	if results[0] == nil {
		victim = 1
	}
	r.fails(results[victim], "reason", "aborted", "Deadlock")
	r.has(fmt.Sprint("1 2 ", 4-victim))
}

// postgresLostSession ends the session during a commit and during a transaction.
func postgresLostSession(t *testing.T, db *database) {
	testkit.NoRerun(t)
	r := db.rig(t, "")
	r.fails(r.transact(func(_ *sdk.Ctx, tx *sdk.Tx) error {
		r.ok(r.insert(tx, 1))
		_, err := tx.Query("select pg_terminate_backend(pg_backend_pid())", nil)
		r.fails(err, "sent", "true", "was lost")
		r.fails(r.insert(tx, 2), "reason", "aborted", "")
		return nil
	}), "reason", "aborted", "was lost")
	r.ok(r.call(func(c *sdk.Ctx) error {
		return errors.Join(
			r.exec(c, "create function TBL_die() returns trigger language plpgsql as $$ begin perform pg_terminate_backend(pg_backend_pid()); return null; end $$"),
			r.exec(c, "create constraint trigger late after insert on TBL deferrable initially deferred for each row execute function TBL_die()"))
	}))
	r.fails(r.transact(func(_ *sdk.Ctx, tx *sdk.Tx) error { return r.insert(tx, 3) }), "outcome", "unknown", "unknown whether")
	r.fails(r.call(func(c *sdk.Ctx) error {
		_, err := c.SQLExecMany("db", r.sql("insert into TBL (id) values (:id)"), []params{{"id": 4}})
		return err
	}), "outcome", "unknown", "unknown whether")
	r.has("")
}
