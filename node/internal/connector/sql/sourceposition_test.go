package sql_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
)

const (
	byPosition = `,"mode":"position"`
	byTime     = byPosition + `,"position_column":"at"`
)

// rows returns the next deliveries, which must be those of the rows with these IDs.
func (s *reader) rows(ids ...int) (all []*connector.Delivery) {
	s.t.Helper()
	for _, id := range ids {
		d := s.next()
		if !strings.HasPrefix(d.ID, fmt.Sprint(id, "@")) {
			s.t.Fatalf("the next ID is %s, want one of row %d", d.ID, id)
		}
		all = append(all, d)
	}
	return all
}

func equalPositions(t *testing.T, d *sourceDB) {
	r := d.newRig(t, "id INTEGER PRIMARY KEY, at {time}")
	r.exec(`INSERT INTO {table} VALUES (1, '2026-01-01 10:00:00.000002'), (2, '2026-01-01 10:00:00.000001'), (3, '2026-01-01 10:00:00.000001'),
		(4, '2026-01-01 10:00:00.000001'), (5, '2026-01-01 10:00:00.000002'), (6, NULL), (7, '2026-01-01 10:00:00.000001')`)
	const settings = byTime + `,"batch":2,"overlap":"0s"`
	s := r.open(settings)
	s.wantBacklog(6)
	s.settle(connector.Done, s.rows(2, 3, 4)...)
	s.wantBacklog(3)
	s.close()
	s = r.open(settings)
	s.settle(connector.Done, s.rows(7, 1, 5)...)
	s.idleUntil("the cursor has only the position", func() bool {
		entries := r.cursor.snapshot()
		return len(entries) == 1 && strings.Count(string(entries["position"]), ",5]") == 2
	})
	s.wantBacklog(0)
}

func lateCommit(t *testing.T, d *sourceDB) {
	r := d.newRig(t, "id INTEGER PRIMARY KEY")
	r.exec("INSERT INTO {table} VALUES (1), (4)")
	const settings = byPosition + `,"overlap":"1h"`
	s := r.open(settings)
	s.done("1", "4")
	r.exec("INSERT INTO {table} VALUES (3)")
	s.done("3")
	s.close()
	r.exec("INSERT INTO {table} VALUES (2), (5)")
	r.open(settings).done("2", "5")
}

// resume checks that the position does not pass an unsettled row, and that settled rows after
// it are not repeated.
func resume(t *testing.T, d *sourceDB) {
	r := d.newRig(t, "id INTEGER PRIMARY KEY")
	r.exec("INSERT INTO {table} VALUES (1), (2), (3), (4)")
	const settings = byPosition + `,"overlap":"0s"`
	s := r.open(settings)
	got := s.expect("1", "2", "3", "4")
	s.settle(connector.Done, got[0], got[2])
	s.settle(connector.Dead, got[3])
	s.idleUntil("the floor has passed row 1", func() bool { return strings.Contains(string(r.cursor.snapshot()["position"]), `"floor":[1,1]`) })
	crashed := r.cursor.snapshot()
	s.close()
	r.cursor.entries = crashed
	r.exec("INSERT INTO {table} VALUES (5)")
	r.open(settings).done("2", "5")
}

func start(t *testing.T, d *sourceDB) {
	r := d.newRig(t, "id INTEGER PRIMARY KEY, at {time}")
	r.exec("INSERT INTO {table} VALUES (1, '2026-01-01 10:00:00'), (2, '2026-01-02 10:00:00'), (3, '2026-01-03 10:00:00')")
	r.open(byPosition + `,"start":"newest"`).close()
	r.exec("INSERT INTO {table} VALUES (4, '2026-01-04 10:00:00')")
	s := r.open(byPosition + `,"start":"newest"`)
	s.done("4")
	s.close()
	s = r.open(byPosition + `,"start":"after","start_after":"2"`)
	s.done("3", "4")
	s.close()
	r.open(byTime+`,"start":"after","start_after":"2026-01-01 10:00:00"`).rows(2, 3, 4)
}

func changedRows(t *testing.T, d *sourceDB) {
	r := d.newRig(t, "id INTEGER PRIMARY KEY, at {time}")
	r.exec("INSERT INTO {table} VALUES (1, '2026-01-01 10:00:00'), (2, '2026-01-02 10:00:00')")
	s := r.open(byTime)
	before := s.rows(1, 2)
	s.settle(connector.Done, before...)
	r.exec("UPDATE {table} SET at = '2026-01-03 10:00:00' WHERE id = 1")
	if after := s.rows(1)[0]; after.ID == before[0].ID || !strings.Contains(string(after.Body), "2026-01-03T10:00:00") {
		t.Errorf("the changed row has the ID %s (before: %s) and the body %s", after.ID, before[0].ID, after.Body)
	}
}

// idTypes checks that IDs survive the cursor and the claim statements exactly.
func idTypes(t *testing.T, d *sourceDB) {
	binary := "x'%s'"
	if d.Driver == "postgres" {
		binary = `'\x%s'`
	}
	for column, c := range map[string]struct{ literal, first, second string }{
		"BIGINT":      {"%s", "9007199254740992", "9007199254740993"},
		"VARCHAR(40)": {"'%s'", "2026-01-01T10:00:00Z", "x :id; --"},
		"{bytes}":     {binary, "00ff", "ff00"},
	} {
		r := d.newRig(t, "id "+column+" PRIMARY KEY, claimed_by VARCHAR(100), claimed_until BIGINT")
		for _, id := range []string{c.first, c.second} {
			r.exec("INSERT INTO {table} (id) VALUES (" + fmt.Sprintf(c.literal, id) + ")")
			s := r.open(byPosition + `,"overlap":"0s"`)
			s.done(id)
			s.close()
		}
		r.open("").done(c.first, c.second)
		if n := r.count("1 = 1"); n != 0 {
			t.Errorf("%s: %d rows are left", column, n)
		}
	}
}

// randomHistory commits rows out of order, settles them out of order and restarts the source.
// Each row must be settled once.
func randomHistory(t *testing.T, d *sourceDB) {
	random := testkit.Rand(t)
	r := d.newRig(t, "id INTEGER PRIMARY KEY, at INTEGER")
	const settings = byTime + `,"overlap":"1h","batch":3`
	s, uncommitted := r.open(settings), random.Perm(60)
	waiting, held := map[string]bool{}, map[string]*connector.Delivery{}
	for len(uncommitted)+len(waiting)+len(held) > 0 {
		switch step := random.IntN(16); {
		case step < 5 && len(uncommitted) > 0:
			id := uncommitted[0]
			r.exec(fmt.Sprintf("INSERT INTO {table} VALUES (%d, %d)", id, id%7))
			uncommitted, waiting[fmt.Sprint(id, "@", id%7)] = uncommitted[1:], true
		case step < 11 && len(waiting) > 0:
			m := s.next()
			if !waiting[m.ID] {
				t.Fatalf("row %s is delivered again", m.ID)
			}
			delete(waiting, m.ID)
			held[m.ID] = m
		case step < 15 && len(held) > 0:
			id := slices.Sorted(maps.Keys(held))[random.IntN(len(held))]
			s.settle(connector.Done, held[id])
			delete(held, id)
		case step == 15:
			s.close()
			for id := range held {
				waiting[id] = true
			}
			clear(held)
			s = r.open(settings)
		}
	}
}
