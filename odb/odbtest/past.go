package odbtest

import (
	"fmt"
	"testing"

	"signalbox.internal/odb"
)

// code is the spec of a service that runs a package with a content.
func code(content string) string {
	return fmt.Sprintf(`{"package":"p","hash":%q}`, hashOf(content))
}

// What is removed of the past takes nothing from what stays: the state at every
// revision that is kept, its packages, the chain.
func freedHistory(_ *testing.T, w *world) {
	keep := odb.Retention{HistoryRevisions: odb.LeastRevisions, PackageVersions: 1}
	for _, v := range []string{"1", "2", "3", "4", "5"} {
		w.putPackage("p", v, "")
	}
	w.must(odb.Change{Op: odb.Create, Kind: "service", Name: "p.a", Spec: []byte(code("1"))}, service("gone"), service("quiet"))
	w.must(odb.Change{Op: odb.Update, Kind: "service", Name: "p.a", Spec: []byte(code("2")), Base: 1})
	w.must(remove("service", "gone", 1))
	w.must(service("busy"))
	for i := range int64(odb.LeastRevisions) {
		w.must(update("service", "busy", i+1, fmt.Sprintf(`{"engine":"go","note":"%d"}`, i)))
	}
	w.must(odb.Change{Op: odb.Update, Kind: "service", Name: "p.a", Spec: []byte(code("3")), Base: 2})
	newest, err := w.Revision(w.ctx())
	if err != nil {
		w.Fatal(err)
	}
	start := newest - odb.LeastRevisions
	before := map[int64]*odb.Snapshot{}
	for _, rev := range []int64{start, start + 1, newest - 1, newest} {
		if before[rev], err = w.StateAt(w.ctx(), rev); err != nil {
			w.Fatal(err)
		}
	}
	// A node that lags behind holds the begin back.
	if s, err := w.Storage(w.ctx(), keep, 2); err != nil || s.Stored[1].Spare != 2 || s.Stored[1].Kept != newest {
		w.Errorf("with a node at revision 2: %+v, %v", s, err)
	}
	planned, err := w.Storage(w.ctx(), keep, 0)
	if err != nil {
		w.Fatal(err)
	}
	done, err := w.Free(w.ctx(), keep, 0)
	if err != nil {
		w.Fatal(err)
	}
	for i, want := range []int64{2, start} { // packages 1 and 4; the newest, 5, stays
		if planned.Stored[i].Spare != want || done.Stored[i].Spare != want {
			w.Errorf("%s: %d planned, %d freed, want %d", done.Stored[i].What, planned.Stored[i].Spare, done.Stored[i].Spare, want)
		}
		if left := planned.Stored[i].Kept - want; done.Stored[i].Kept != left {
			w.Errorf("%s: %d are left, want %d", done.Stored[i].What, done.Stored[i].Kept, left)
		}
	}
	w.keptAfter(start, before)
	if again, err := w.Free(w.ctx(), keep, 0); err != nil || again.Stored[0].Spare != 0 || again.Stored[1].Spare != 0 {
		w.Errorf("freed again: %+v, %v", again, err)
	}
	w.must(service("next"))
	if _, err := w.Free(w.ctx(), odb.Retention{HistoryRevisions: 1}, 0); odb.KindOf(err) != odb.Invalid {
		w.Errorf("keeping one revision is %v, want Invalid", err)
	}
}

// keptAfter checks what stays of a log that begins after a revision.
func (w *world) keptAfter(start int64, before map[int64]*odb.Snapshot) {
	w.Helper()
	for rev, want := range before {
		got, err := w.StateAt(w.ctx(), rev)
		if err != nil {
			w.Fatal(err)
		}
		w.same(want, got)
	}
	_, err := w.StateAt(w.ctx(), start-1)
	w.refused(err, odb.NotFound, "is no longer retained", fmt.Sprint(start))
	if empty, err := w.StateAt(w.ctx(), 0); err != nil || empty.Len() != 0 {
		w.Errorf("revision 0 is not empty: %v", err)
	}
	missing, err := w.MissingPackages(w.ctx(), []string{hashOf("1"), hashOf("2"), hashOf("3"), hashOf("4"), hashOf("5")})
	if err != nil || len(missing) != 2 || missing[0] != hashOf("1") || missing[1] != hashOf("4") {
		w.Errorf("packages %v are missing, %v", missing, err)
	}
	log, _, err := w.LogStarts(w.ctx())
	if err != nil || log.Seq != start || log.Removed != start || log.At.IsZero() {
		w.Fatalf("the log begins at %+v, %v; want %d", log, err, start)
	}
	chain := odb.Chain{Revision: log.Seq, Hash: log.Hash}
	revs, err := w.History(w.ctx(), odb.HistoryQuery{Oldest: true, Limit: 1000})
	if err != nil || len(revs) != odb.LeastRevisions {
		w.Errorf("%d revisions are there, %v", len(revs), err)
	}
	for _, r := range revs {
		if err := chain.Add(r); err != nil {
			w.Fatal(err)
		}
	}
}
