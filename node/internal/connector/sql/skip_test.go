package sql_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
)

// writeRecords writes a batch in a transaction, and describes each rejection and the count.
type writeRecords func(c *sdk.Ctx, w target, records [][]params, transaction string) []string

func (r *rig) skipRejected(c *sdk.Ctx, w target, records [][]params, transaction string) (outcome []string) {
	var sizes []int
	for _, rows := range records {
		sizes = append(sizes, len(rows))
	}
	out, err := r.op(c, "sql.execMany", params{
		"sql": w.sql, "rows": slices.Concat(records...), "records": sizes, "transaction": transaction,
		"table": params{"name": r.table, "columns": w.columns, "key": w.key},
	})
	if err != nil {
		return []string{err.Error()}
	}
	var result struct {
		Affected int
		Rejected []struct {
			Record int
			Error  service.Error
		}
	}
	r.ok(json.Unmarshal([]byte(out), &result))
	for _, one := range result.Rejected {
		outcome = append(outcome, fmt.Sprint(one.Record, " ", one.Error.Code, one.Error.Message, one.Error.Details))
	}
	return append(outcome, fmt.Sprint(result.Affected))
}

// savepointPerRecord is what skipRejected must equal.
func (r *rig) savepointPerRecord(c *sdk.Ctx, w target, records [][]params, transaction string) (outcome []string) {
	exec := func(text string) {
		_, err := r.op(c, "sql.exec", params{"sql": text, "transaction": transaction})
		r.ok(err)
	}
	affected := 0
	for i, rows := range records {
		exec("SAVEPOINT one")
		out, err := r.op(c, "sql.execMany", params{"sql": w.sql, "rows": rows, "transaction": transaction})
		if e := service.AsError(err); e != nil {
			message, _, _ := strings.Cut(e.Message, " (row at index")
			delete(e.Details.(params), "row")
			outcome = append(outcome, fmt.Sprint(i, " ", e.Code, message, e.Details))
			exec("ROLLBACK TO SAVEPOINT one")
		} else {
			var result struct{ Affected int }
			r.ok(json.Unmarshal([]byte(out), &result))
			affected += result.Affected
		}
		exec("RELEASE SAVEPOINT one")
	}
	return append(outcome, fmt.Sprint(affected))
}

func (r *rig) commitRecords(c *sdk.Ctx, write writeRecords, w target, records [][]params) []string {
	id := r.field(c, "sql.begin", params{}, "transaction")
	outcome := write(c, w, records, id)
	if _, err := r.op(c, "sql.commit", params{"transaction": id}); err != nil {
		outcome = append(outcome, "not committed")
	}
	return outcome
}

// randomRecords have up to maxRows rows. One row in about every is odd: its value is invalid or that of
// another row, or its key is repeated, perhaps in another notation.
func randomRecords(random *rand.Rand, first, maxRows, every int) [][]params {
	records := make([][]params, 120+random.IntN(100))
	k := first
	for i := range records {
		for range 1 + random.IntN(maxRows) {
			k++
			row := params{"k": fmt.Sprint(k), "v": k}
			switch random.IntN(6 * every) {
			case 0, 1:
				row["v"] = -k
			case 2:
				row["v"] = "x"
			case 3:
				row["v"] = k - 1 - random.IntN(5)
			case 4:
				row["k"] = fmt.Sprint(k - 1)
			case 5:
				row["k"] = fmt.Sprint("0", k-1)
			}
			records[i] = append(records[i], row)
		}
	}
	return records
}

// skippingLikeSavepoints compares the rejections, counts and rows of random batches.
func skippingLikeSavepoints(t *testing.T, db *database) {
	testkit.NoRerun(t)
	r := db.rig(t, oneConnection)
	const columns = "k integer primary key, v integer check (v > 0), constraint TBL_v unique (v)"
	// The first has rows that are never combined. SQLite's FAIL retains what the statement has done.
	tables := map[string][]string{
		"postgres": {"create table TBL (" + columns + ", p integer references TBL (k))", "create table TBL (" + columns + ")"},
		"mysql":    {"create table TBL (" + columns + ", p integer, foreign key (p) references TBL (k))", "create table TBL (" + columns + ")"},
		"sqlite": {"create table TBL (" + columns + ") strict; " +
			"create trigger TBL_t after insert on TBL when new.v % 50 = 0 begin select raise(fail, 'round');end"},
	}[db.driver]
	random := testkit.Rand(t)
	for _, setup := range tables {
		var batches [][][]params
		for i, every := range []int{40, 1000, 3, 60} {
			batches = append(batches, randomRecords(random, 1000*i+10, 1+2*random.IntN(2), every))
		}
		w := targetOf(db.driver, []string{"insert", "upsert"}[random.IntN(2)], valueColumn())
		history := func(write writeRecords) (steps []string) {
			r.execAll(strings.Split("drop table TBL; "+setup, "; ")...)
			r.ok(r.call(func(c *sdk.Ctx) error {
				for _, records := range batches {
					steps = append(steps, r.commitRecords(c, write, w, records)...)
				}
				stored, err := r.op(c, "sql.query", params{"sql": "select k, v from TBL order by k"})
				steps = append(steps, strings.Split(stored, `{"k":`)...)
				return err
			}))
			return append(steps, "the end")
		}
		want, got := history(r.savepointPerRecord), history(r.skipRejected)
		for i := range want {
			if got[i] != want[i] {
				t.Fatalf("%s; %s\nskipping: %s\none by one: %s", setup, w.sql, got[i], want[i])
			}
		}
	}
}

// checkedRecords returns records of one row, of which every hundredth has a negative value.
func checkedRecords(count int) [][]params {
	rows := with(numbered(1, count), func(i int) any { return map[bool]int{true: -1, false: 1}[i%100 == 50] })
	return slices.Collect(slices.Chunk(rows, 1))
}

// skippingStatements bounds the statements per rejected row. Those of PostgreSQL are the ones that have left rows.
func skippingStatements(t *testing.T, db *database) {
	r := db.rig(t, oneConnection+map[string]string{"postgres": `,"options":{"prepare":"false"}`}[db.driver])
	r.execAll("drop table TBL", "create table TBL (k integer primary key, v integer check (v > 0))")
	const rejected = 20
	r.ok(r.call(func(c *sdk.Ctx) error {
		before := r.inserts(c)
		outcome := r.commitRecords(c, r.skipRejected, targetOf(db.driver, "upsert", valueColumn()), checkedRecords(100*rejected))
		if n := r.inserts(c) - before; len(outcome) != rejected+1 || n > 15*rejected {
			t.Errorf("got %d statements and %q; want %d rejections, and at most 15 statements for each", n, outcome, rejected)
		}
		return nil
	}))
}

func TestSkippingInSQLite(t *testing.T) {
	t.Parallel()
	skippingLikeSavepoints(t, &database{driver: "sqlite"})
}

// No row is written outside the transaction, or skipped for an error that is not its own.
func TestSkippingFails(t *testing.T) {
	t.Parallel()
	r := (&database{driver: "sqlite"}).rig(t, oneConnection)
	w := targetOf("sqlite", "insert", valueColumn())
	for columns, want := range map[string]string{
		"k integer, v integer, n not null on conflict rollback as (nullif(v, -1))": "NOT NULL",
		"k integer, v integer check (v > 0 or json(k || '{'))":                     "malformed JSON",
	} {
		r.execAll("drop table TBL", "create table TBL ("+columns+")")
		r.ok(r.call(func(c *sdk.Ctx) error {
			outcome := r.commitRecords(c, r.skipRejected, w, checkedRecords(100))
			stored, err := r.op(c, "sql.one", params{"sql": "select count(*) as n from TBL"})
			if got := fmt.Sprint(outcome, stored); !strings.Contains(got, want) || !strings.HasSuffix(got, `not committed]{"n":0}`) {
				t.Errorf("%s: got %s, want an error with %s, and no rows", columns, got, want)
			}
			return err
		}))
	}
	for want, args := range map[string]params{
		"their sum":              {"records": []int{1}},
		"positive":               {"records": []int{2, 0}},
		"requires a transaction": {"records": []int{1, 1}},
	} {
		args["sql"], args["rows"] = "insert into TBL (k) values (:k)", numbered(1, 2)
		err := r.call(func(c *sdk.Ctx) error {
			_, err := r.op(c, "sql.execMany", args)
			return err
		})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: got %v, want %q", args, err, want)
		}
	}
}
