package sqldb

import (
	"context"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/odb"
)

// lent is an empty ODB of a server that tests use one after the other: to make one takes
// longer than most of them.
type lent struct {
	dsn  string
	dbs  []*DB // that have it open
	used int   // by the test that has it now
}

// store lends an empty ODB until the test ends.
func (s *testServer) store(t testing.TB) *DB {
	t.Helper()
	s.slots <- struct{}{}
	t.Cleanup(func() { <-s.slots })
	var l *lent
	select {
	case l = <-s.spare:
	default:
		owner := s.t
		if s.only() {
			owner = t
		}
		l = &lent{dsn: s.fresh(owner)}
	}
	db := s.another(t, l)
	t.Cleanup(func() {
		for _, db := range l.dbs[:l.used] {
			s.lent.Delete(db)
		}
		l.used = 0
		if !s.only() && !t.Failed() {
			empty(t, db)
			s.spare <- l
		}
	})
	return db
}

// another returns a store on an ODB that is lent, which the test does not have yet.
func (s *testServer) another(t testing.TB, l *lent) *DB {
	t.Helper()
	if l.used == len(l.dbs) {
		owner := s.t
		if s.only() {
			owner = t
		}
		db, err := Open(t.Context(), testConfig(l.dsn))
		if err != nil {
			t.Fatal(err)
		}
		owner.Cleanup(func() { _ = db.Close() }) // tests may have ended the server since
		l.dbs = append(l.dbs, db)
	}
	db := l.dbs[l.used]
	l.used++
	s.lent.Store(db, l)
	return db
}

// open is store for the conformance suite, and again one more on the same ODB.
func (s *testServer) open(t testing.TB) odb.Store { return s.store(t) }

func (s *testServer) again(t testing.TB, store odb.Store) odb.Store {
	if l, ok := s.lent.Load(store); ok {
		return s.another(t, l.(*lent)) //nolint:errcheck // there is nothing else in it
	}
	t.Fatal("the store is not one of ours")
	return nil
}

// empty makes an ODB what it was when its tables were made.
func empty(t testing.TB, db *DB) {
	t.Helper()
	var texts []string
	for _, tab := range slices.Backward(tables()) {
		texts = append(texts, tab.clears())
	}
	if db.dialect.opens { // several statements are one text there
		texts = []string{strings.Join(texts, "; ")}
	}
	for _, text := range texts {
		if _, err := db.write.db.ExecContext(context.WithoutCancel(t.Context()), text); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}
