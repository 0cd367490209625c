package sql_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/sql/sqltest"
)

func TestSources(t *testing.T) {
	t.Parallel()
	testkit.NoRerun(t)
	for _, kind := range []string{"sqlite", "postgres", "mariadb", "mysql"} {
		t.Run(kind, func(t *testing.T) {
			if kind == "mysql" { // runs the same code and statements as mariadb
				testkit.Needs(t, testkit.Chaos)
			}
			t.Parallel()
			d := &sourceDB{Database: sqltest.Open(t, kind)}
			var running sync.WaitGroup // they mostly wait, so more than t.Parallel allows can run
			defer running.Wait()
			tests := map[string]func(*testing.T, *sourceDB){
				"claimed rows": claimedRows, "completion column": completionColumn, "claims expire": claimsExpire, "claimed keys": claimedKeys,
				"competing": competing, "ordered rows": orderedRows, "wrong settings": wrongSettings,
				"equal positions": equalPositions, "late commit": lateCommit, "resume": resume, "start": start, "changed rows": changedRows,
				"ID types": idTypes, "random history": randomHistory,
				"reset from the start": resetFromStart, "reset from the saved position": resetFromSaved, "reset by settings": resetBySettings, "no reset": noReset,
			}
			if kind == "postgres" || kind == "sqlite" && testkit.In(testkit.Chaos) { // MariaDB's packet limit is lower
				tests["large rows"] = largeRows
			}
			for name, test := range tests {
				running.Go(func() { t.Run(name, func(t *testing.T) { test(t, d) }) })
			}
		})
	}
}

func claimedRows(t *testing.T, d *sourceDB) {
	r := d.newRig(t, sqltest.OutboxColumns)
	r.exec(`INSERT INTO {table} (k, payload) VALUES ('a', 'it''s'), ('skip', 'x'), ('b', NULL), ('c', 'z')`)
	s := r.open(`,"where":"k <> 'skip' -- a comment"`)
	s.wantBacklog(3)
	got := s.expect("1", "3")
	if body := string(got[0].Body); body != `{"id":1,"k":"a","payload":"it's"}` || got[0].Redelivered {
		t.Errorf("body = %s, redelivered = %t", body, got[0].Redelivered)
	}
	r.exec("UPDATE {table} SET payload = 'no lock is held' WHERE id = 1")
	s.settle(connector.Done, got[0])
	s.settle(connector.Returned, got[1])
	s.wantBacklog(2)
	s.close() // with row 4 claimed but not delivered
	if left, claimed := r.count("1 = 1"), r.count("claimed_by IS NOT NULL OR claimed_until IS NOT NULL"); left != 3 || claimed != 0 {
		t.Errorf("%d rows are left and %d claimed, want 3 and 0", left, claimed)
	}
}

func completionColumn(t *testing.T, d *sourceDB) {
	r := d.newRig(t, sqltest.OutboxColumns+", sent_at {time} NULL")
	r.exec(`INSERT INTO {table} (k, payload) VALUES ('a', '{"n":1}'), ('b', '{')`)
	s := r.open(`,"done_column":"sent_at","body_column":"payload","columns":["k"]`)
	got := s.expect("1", "2")
	meta, _ := json.Marshal(got[0].Meta)
	if want := fmt.Sprintf(`{"sql":{"id":"1","row":{"k":"a"},"table":%q}}`, r.table); string(got[0].Body) != `{"n":1}` || string(meta) != want {
		t.Errorf("body = %s, meta = %s, want %s", got[0].Body, meta, want)
	}
	s.settle(connector.Done, got[0])
	s.settle(connector.Dead, got[1])
	r.exec(`INSERT INTO {table} (k) VALUES ('c')`)
	s.done("3")
	if n := r.count("sent_at IS NOT NULL AND claimed_by IS NULL"); n != 3 {
		t.Errorf("%d rows are marked, want 3", n)
	}
}

func claimsExpire(t *testing.T, d *sourceDB) {
	r := d.newRig(t, sqltest.OutboxColumns)
	r.exec(`INSERT INTO {table} (claimed_by, claimed_until) VALUES ('alive', 99999999999999), ('dead', 1700000000000)`)
	s := r.open(`,"claim_for":"4s"`)
	held := s.expect("2")[0]
	if !held.Redelivered {
		t.Error("a row with an expired claim is not marked as redelivered")
	}
	r.exec("UPDATE {table} SET claimed_until = 5 WHERE id = 2")
	testkit.Eventually(t, "the claim is extended", func() bool { return r.count("id = 2 AND claimed_until > 1700000000000") == 1 })
	r.exec("UPDATE {table} SET claimed_by = 'other', claimed_until = 99999999999999 WHERE id = 2")
	testkit.Eventually(t, "the lost claim is revoked", func() bool {
		select {
		case <-held.Revoked:
			return true
		default:
			return false
		}
	})
	select {
	case <-held.Lost:
	default:
		t.Error("the call of a lost row is not canceled")
	}
	s.settle(connector.Returned, held)
	if r.count("claimed_by = 'other'") != 1 {
		t.Error("returning a lost row released the claim of another node")
	}
}

func claimedKeys(t *testing.T, d *sourceDB) {
	r := d.newRig(t, sqltest.OutboxColumns)
	r.exec(`INSERT INTO {table} (k) VALUES ('a'), ('a'), ('b'), (NULL), ('a')`)
	first, second := r.open(`,"key_column":"k","batch":1`), r.open(`,"key_column":"k"`)
	held := first.expect("1")
	second.done("3", "4")
	first.settle(connector.Done, held...)
	if got := second.expect("2", "5"); got[0].Key != "a" {
		t.Errorf("key = %q, want a", got[0].Key)
	}
}

// orderedRows checks that no row overtakes the claim of a failed node, and that four sources deliver all rows in order.
func orderedRows(t *testing.T, d *sourceDB) {
	const rows = 60
	r := d.newRig(t, sqltest.OutboxColumns)
	r.ordered = true
	r.exec(`INSERT INTO {table} (claimed_by, claimed_until) VALUES ('dead', 99999999999999)` + strings.Repeat(", (NULL, NULL)", rows-1))
	ctx, cancel := context.WithCancel(t.Context())
	var consumers sync.WaitGroup
	defer consumers.Wait()
	defer cancel()
	var delivered atomic.Int64
	for i := range 4 {
		s := r.open(fmt.Sprintf(`,"batch":%d`, 2+3*i))
		consumers.Go(func() {
			for m, err := s.Next(ctx); err == nil; m, err = s.Next(ctx) {
				if want := fmt.Sprint(delivered.Add(1)); m.ID != want {
					t.Errorf("got row %s, want %s", m.ID, want)
				}
				_ = m.Settle(ctx, connector.Done, nil) // a failure leaves the row in the table
			}
		})
	}
	r.exec("UPDATE {table} SET claimed_until = 5 WHERE id = 1")
	testkit.Eventually(t, "the table is empty", func() bool { return r.count("1 = 1") == 0 })
}

// competing checks that four sources process each row once, and each key in order.
func competing(t *testing.T, d *sourceDB) {
	const rows, keys = 200, 10
	r := d.newRig(t, sqltest.OutboxColumns)
	values := make([]string, rows)
	for i := range values {
		values[i] = fmt.Sprintf("('k%d', '%d')", i%keys, i/keys)
	}
	r.exec("INSERT INTO {table} (k, payload) VALUES " + strings.Join(values, ","))
	ctx, cancel := context.WithCancel(t.Context())
	var consumers sync.WaitGroup
	defer consumers.Wait()
	defer cancel()
	var mu sync.Mutex
	next := map[string]int{}
	for i := range 4 {
		s := r.open(fmt.Sprintf(`,"key_column":"k","body_column":"payload","batch":%d`, 2+3*i))
		consumers.Go(func() {
			for {
				m, err := s.Next(ctx)
				if err == nil {
					mu.Lock()
					if string(m.Body) != fmt.Sprint(next[m.Key]) {
						t.Errorf("key %s: got row %s, want %d", m.Key, m.Body, next[m.Key])
					}
					next[m.Key]++
					mu.Unlock()
					err = m.Settle(ctx, connector.Done, nil)
				}
				if err != nil {
					if ctx.Err() == nil {
						t.Error(err)
					}
					return
				}
			}
		})
	}
	testkit.Eventually(t, "all rows are processed", func() bool { return r.count("1 = 1") == 0 })
}

// largeRows checks that oversized rows block nothing, and that none is deleted without a copy.
func largeRows(t *testing.T, d *sourceDB) {
	r := d.newRig(t, sqltest.OutboxColumns)
	for _, size := range []int{2 << 20, 5 << 20, 33 << 20, 2} {
		text := fmt.Sprintf("repeat('x', %d)", size)
		if d.Driver == "sqlite" {
			text = fmt.Sprintf("hex(zeroblob(%d))", size/2)
		}
		r.exec("INSERT INTO {table} (payload) VALUES (" + text + ")")
	}
	s := r.open(`,"body_column":"payload"`)
	got := s.expect("1", "2", "3", "4")
	for i, want := range []int{2 << 20, 0, 0, 2} {
		if oversized := got[i].Fault != nil && got[i].Fault.Status == 413; len(got[i].Body) != want || oversized != (i < 3) {
			t.Errorf("row %d has %d bytes and the fault %v, want %d bytes", i+1, len(got[i].Body), got[i].Fault, want)
		}
	}
	s.settle(connector.Dead, got...)
	s.wantBacklog(0)
	r.exec("INSERT INTO {table} (payload) VALUES ('{}')")
	s.done("5")
	if all, parked := r.count("1 = 1"), r.count("claimed_by = 'failed' AND id IN (2, 3)"); all != 2 || parked != 2 {
		t.Errorf("%d rows are left and %d marked as failed, want 2 and 2", all, parked)
	}
}

func wrongSettings(t *testing.T, d *sourceDB) {
	r := d.newRig(t, "id {serial}, n INTEGER")
	for settings, want := range map[string]string{
		``:                     "set sql.mode to position",
		`,"where":"nothing"`:   "check sql.table, sql.where",
		`,"key_column":"none"`: "none",
		`,"mode":"position","position_column":"none"`: "check sql.position_column",
	} {
		if _, err := r.tryOpen(settings); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error = %v, want one with %q", settings, err, want)
		}
	}
	r.exec("INSERT INTO {table} (n) VALUES (1), (1)")
	if _, err := r.open(`,"mode":"position","id_column":"n"`).Next(t.Context()); err == nil || !strings.Contains(err.Error(), "a unique column") {
		t.Errorf("with duplicate IDs, error = %v", err)
	}
	if d.Driver == "sqlite" {
		r = d.newRig(t, "id INTEGER PRIMARY KEY, claimed_by TEXT, claimed_until INTEGER")
		if _, err := r.tryOpen(""); err == nil || !strings.Contains(err.Error(), "AUTOINCREMENT") {
			t.Errorf("with reused IDs, error = %v", err)
		}
	}
}
