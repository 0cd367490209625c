package sql_test

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
)

const noOverlap = byPosition + `,"overlap":"0s"`

// awaitPosition keeps a source idle until its saved position contains a text.
func (r *tableRig) awaitPosition(s *reader, text string) {
	r.t.Helper()
	s.idleUntil("the position has "+text, func() bool { return strings.Contains(string(r.cursor.snapshot()["position"]), text) })
}

// refill reads rows 1 to 3, deletes those that match a condition, and inserts others. It returns the question.
func (r *tableRig) refill(condition, fallenTo, values string) (question connector.PositionReset) {
	r.t.Helper()
	r.exec("INSERT INTO {table} VALUES (1), (2), (3)")
	s := r.open(noOverlap)
	s.done("1", "2", "3")
	r.awaitPosition(s, `"floor":[3,3]`)
	r.exec("DELETE FROM {table} WHERE " + condition)
	r.awaitPosition(s, `"to":`+fallenTo)
	s.close()
	r.exec("INSERT INTO {table} VALUES " + values)

	s = r.open(noOverlap)
	ctx, cancel := context.WithTimeout(r.t.Context(), testkit.Patience)
	defer cancel()
	if d, err := s.Next(ctx); !errors.Is(err, connector.ErrPositionReset) {
		r.t.Fatalf("next = %+v, %v; want the question", d, err)
	}
	s.close()
	if _, err := r.tryOpen(noOverlap); !errors.Is(err, connector.ErrPositionReset) {
		r.t.Fatalf("the next source opens with %v, want the question", err)
	}
	if err := json.Unmarshal(r.cursor.snapshot()[connector.PositionResetKey], &question); err != nil {
		r.t.Fatal(err)
	}
	return question
}

func (r *tableRig) decide(question connector.PositionReset, decision string) {
	question.Decision = decision
	entry, _ := json.Marshal(question)
	r.cursor.Save(r.t.Context(), map[string][]byte{connector.PositionResetKey: entry})
}

func resetFromStart(t *testing.T, d *sourceDB) {
	r := d.newRig(t, "id INTEGER PRIMARY KEY")
	r.decide(r.refill("1 = 1", "[null,null]", "(1), (2), (3), (4)"), connector.ResumeFromStart)
	s := r.open(noOverlap)
	s.done("1#1", "2#1")
	s.close()
	r.open(noOverlap).done("3#1", "4#1")
}

func resetFromSaved(t *testing.T, d *sourceDB) {
	r := d.newRig(t, "id INTEGER PRIMARY KEY")
	question := r.refill("id > 1", "[1,1]", "(2)")
	if question.Saved != "3" || question.FellTo != "1" {
		t.Errorf("got %+v, want a fall from 3 to 1", question)
	}
	r.decide(question, connector.ResumeFromSaved)
	r.open(noOverlap).close()
	r.exec("INSERT INTO {table} VALUES (3), (4)")
	s := r.open(noOverlap)
	s.done("4")
	r.awaitPosition(s, `"floor":[4,4],"head":[4,4]}`) // a later reset asks again
}

func resetBySettings(t *testing.T, d *sourceDB) {
	r := d.newRig(t, "id INTEGER PRIMARY KEY")
	r.refill("id > 1", "[1,1]", "(2), (3), (4)")
	r.open(noOverlap+`,"start":"after","start_after":"1"`).done("2#1", "3#1", "4#1")
	if question := r.cursor.snapshot()[connector.PositionResetKey]; question != nil {
		t.Errorf("the question remains: %s", question)
	}
}

// noReset deletes rows, and lets others leave and enter the condition.
func noReset(t *testing.T, d *sourceDB) {
	r := d.newRig(t, "id INTEGER PRIMARY KEY, sent INTEGER")
	r.exec("INSERT INTO {table} VALUES (1, 0), (2, 0), (3, 0)")
	s := r.open(noOverlap + `,"where":"sent = 0"`)
	s.done("1", "2", "3")
	r.awaitPosition(s, `"floor":[3,3]`)
	r.exec("UPDATE {table} SET sent = 1")
	r.exec("DELETE FROM {table} WHERE id = 3")
	r.awaitPosition(s, `"to":[2,2]`)
	r.exec("UPDATE {table} SET sent = 0")
	r.exec("DELETE FROM {table} WHERE id = 2")
	r.awaitPosition(s, `"to":[1,1]`)
	r.exec("DELETE FROM {table}")
	r.awaitPosition(s, `"to":[null,null]`)
	r.exec("INSERT INTO {table} VALUES (4, 1), (5, 0)")
	s.done("5")
	r.awaitPosition(s, `"floor":[5,5]`)
	r.exec("INSERT INTO {table} VALUES (6, 0)")
	s.done("6")
}
