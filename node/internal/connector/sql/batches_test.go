package sql_test

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
)

// collect returns the IDs of each batch, and calls each after every batch.
func collect(batches iter.Seq2[[]sdk.Row, error], each func([]sdk.Row) error) (ids []string, err error) {
	for rows, err := range batches {
		if err == nil && each != nil {
			err = each(rows)
		}
		if err != nil {
			return ids, err
		}
		ids = append(ids, idsOf(rows))
	}
	return ids, nil
}

func (r *rig) yields(batches iter.Seq2[[]sdk.Row, error], each func([]sdk.Row) error, want ...string) {
	r.t.Helper()
	if got, err := collect(batches, each); err != nil || !slices.Equal(got, want) {
		r.t.Errorf("got the batches %q, %v, want %q", got, err, want)
	}
}

func batches(t *testing.T, db *database) {
	r := db.rig(t, oneConnection+`,"max_rows":3`)
	r.fill(6)
	query := r.sql("select id from TBL where id not in (:skip) order by id")
	r.ok(r.call(func(c *sdk.Ctx) error {
		r.yields(c.SQLBatches("db", query, params{"skip": []int{}}, 0), nil, "1 2 3", "4 5 6")
		r.yields(c.SQLBatches("db", query, params{"skip": []int{3}}, 2), nil, "1 2", "4 5", "6")
		r.yields(c.SQLBatches("db", query, params{"skip": []int{1, 2, 3, 4, 5, 6}}, 2), nil)
		for _, size := range []int{-1, 4} {
			_, err := collect(c.SQLBatches("db", query, params{"skip": 0}, size), nil)
			r.fails(err, "", "", "between 1 and the connection's max_rows, 3")
		}
		_, err := collect(c.SQLBatches("db", r.sql("select id, id from TBL"), nil, 1), nil)
		r.fails(err, "", "", "two columns named")
		_, err = collect(c.SQLBatches("db", r.sql("select abs(-9223372036854775803 - id) as id from TBL order by TBL.id"), nil, 1), nil)
		r.fails(err, "connection", "db", "")
		if db.driver != "mysql" { // a break must not undo or delay the change
			for range c.SQLBatches("db", r.sql("delete from TBL where id > 1 returning id"), nil, 1) {
				r.has("1")
				break
			}
		}
		return nil
	}))
}

func writeWhileIterating(t *testing.T, db *database) {
	testkit.NoRerun(t)
	settings := []string{oneConnection, `,"max_open":3`}
	if db.driver == "sqlite" {
		settings = append(settings, `,"options":{"journal_mode":"delete"}`)
	}
	for _, extra := range settings {
		r := db.rig(t, extra)
		r.fill(5)
		query, copyRows := r.sql("select id from TBL order by id"), r.sql("insert into TBL (id) values (:id + 10)")
		r.ok(r.call(func(c *sdk.Ctx) error {
			r.yields(c.SQLBatches("db", query, nil, 2), func(rows []sdk.Row) error {
				return c.SQLTransact("db", func(tx *sdk.Tx) error { _, err := tx.Exec(copyRows, rows[0]); return err })
			}, "1 2", "3 4", "5")
			return nil
		}))
		r.ok(r.transact(func(_ *sdk.Ctx, tx *sdk.Tx) error {
			r.yields(tx.Batches(query, nil, 3), func(rows []sdk.Row) error {
				_, err := tx.Exec(r.sql("update TBL set id = id + 100 where id = :id"), rows[0])
				return err
			}, "1 2 3", "4 5 11", "13 15")
			return nil
		}))
		r.has("2 3 5 11 15 101 104 113")
	}
	// Every connection is held by a cursor whose loop needs another one.
	r := db.rig(t, `,"max_open":3`)
	r.fill(3)
	var open, calls sync.WaitGroup
	open.Add(3)
	for range 3 {
		calls.Go(func() {
			allOpen := sync.OnceFunc(func() { open.Done(); open.Wait() })
			defer allOpen()
			r.ok(r.call(func(c *sdk.Ctx) error {
				r.yields(c.SQLBatches("db", r.sql("select id from TBL order by id"), nil, 1), func([]sdk.Row) error {
					allOpen()
					return r.exec(c, "select 1")
				}, "1", "2", "3")
				return nil
			}))
		})
	}
	calls.Wait()
}

// After each way to leave a query of 10^10 rows, the only connection is free for another call.
func cursorIsClosed(t *testing.T, db *database) {
	r := db.rig(t, oneConnection)
	r.fill(100)
	huge := r.sql("select a.id from TBL a, TBL b, TBL c, TBL d, TBL e limit 9000000000") // without a limit, MySQL joins on disk first
	free := func() { r.ok(r.call(func(c *sdk.Ctx) error { return r.exec(c, "select 1") })) }
	var id string
	r.ok(r.call(func(c *sdk.Ctx) error {
		if _, err := collect(c.SQLBatches("db", huge, nil, 10), func([]sdk.Row) error { return errGiveUp }); !errors.Is(err, errGiveUp) {
			t.Errorf("got %v", err)
		}
		free()
		r.ok(r.nested(c, func(c *sdk.Ctx) error { id = r.field(c, "sql.open", params{"sql": huge}, "cursor"); return nil }))
		free()
		_, err := r.op(c, "sql.fetch", params{"cursor": id})
		r.fails(err, "reason", "ended", "the cursor is closed")
		r.field(c, "sql.open", params{"sql": huge, "transaction": r.field(c, "sql.begin", params{}, "transaction")}, "cursor")
		return nil
	}))
	free()
	r.ok(r.transact(func(_ *sdk.Ctx, tx *sdk.Tx) error {
		for range tx.Batches(r.sql("select a.id from TBL a, TBL b"), nil, 10) {
			break
		}
		_, err := tx.Exec(r.sql("delete from TBL where id > 1"), nil)
		return err
	}))
	r.has("1")
}

func TestBatchLimits(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	r := (&database{driver: "sqlite"}).rig(t, oneConnection)
	r.fill(5)
	r.ok(r.call(func(c *sdk.Ctx) error {
		large := r.sql("select id, hex(zeroblob(600000)) as data from TBL order by id")
		r.yields(c.SQLBatches("db", large, nil, 0), nil, "1 2", "3 4", "5")
		r.yields(c.SQLBatches("db", large, nil, 0), func([]sdk.Row) error { return r.exec(c, "select 1") }, "1 2", "3 4", "5")
		for range 100 {
			r.field(c, "sql.open", params{"sql": "select id from TBL", "size": 1}, "cursor")
		}
		_, err := r.op(c, "sql.open", params{"sql": "select 1"})
		r.fails(err, "reason", "cursors", fmt.Sprint(100, " open cursors"))
		return nil
	}))
}

// A result that does not fit into the spool fails the statement that needs its connection.
func TestSpoolIsFull(t *testing.T) {
	t.Parallel()
	r := (&database{driver: "sqlite"}).rig(t, oneConnection)
	r.fill(100)
	blobs := service.NewBlobs(service.NewSpool(t.TempDir(), 1<<20))
	defer blobs.Close()
	id := r.register(func(c *sdk.Ctx) error {
		huge := c.SQLBatches("db", r.sql("select a.id from TBL a, TBL b, TBL c, TBL d, TBL e"), nil, 0)
		_, err := collect(huge, func([]sdk.Row) error {
			if e := service.AsError(r.exec(c, "delete from TBL")); e == nil || e.Code != service.CodeSpoolFull {
				t.Errorf("got %v, want %s", e, service.CodeSpoolFull)
			}
			return nil
		})
		r.fails(err, "reason", "ended", "the cursor is closed")
		return r.exec(c, "delete from TBL where id > 1")
	})
	_, err := r.invoker.Invoke(t.Context(), &service.Call{Service: "run", Input: fmt.Append(nil, id), Blobs: blobs})
	r.ok(err)
	r.has("1")
}
