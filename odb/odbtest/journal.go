package odbtest

import (
	"fmt"
	"sync"
	"testing"

	"signalbox.internal/odb"
)

func journaledChanges(t *testing.T, d *durable) {
	store, ok := d.Store.(odb.Journals)
	if !ok {
		return // optional, like odb.Durable
	}
	write := func(revision int64, last, key string, changes ...odb.Change) error {
		w := odb.JournalWrite{Cursor: "j", Revision: revision, Last: last, Insert: []odb.CursorEntry{entry(key, "x")}}
		_, err := store.ApplyJournaled(d.ctx(), odb.ChangeSet{Actor: someone, Changes: changes}, w)
		return err
	}
	d.ok(write(0, "", "1", service("a")))
	d.ok(write(1, "1", "2"))
	for name, err := range map[string]error{
		"stale revision":             write(0, "2", "3", service("b")),
		"stale revision, no changes": write(0, "2", "3"),
		"stale journal":              write(1, "1", "2", service("b")),
		"rejected change":            write(1, "2", "3", service("a")),
	} {
		if odb.KindOf(err) != odb.Conflict {
			t.Errorf("%s: got %v, want a conflict", name, err)
		}
	}
	d.cursor("j", "", 10, "1=x 2=x")
	if snap := d.load(); snap.Revision() != 1 || snap.Len() != 1 {
		t.Errorf("got %d definitions at revision %d, want 1 at 1", snap.Len(), snap.Revision())
	}
	_, err := store.ApplyJournaled(d.ctx(), odb.ChangeSet{}, odb.JournalWrite{
		Cursor: "j", Revision: 1, Last: "2", Delete: []string{"1", "2"}, Insert: []odb.CursorEntry{entry("2", "y"), entry("3", "z")},
	})
	d.ok(err)
	d.cursor("j", "", 10, "2=y 3=z")

	var wg sync.WaitGroup
	errs := make([]error, 4)
	for i := range errs {
		wg.Go(func() { errs[i] = write(1, "3", "4", []odb.Change{service(fmt.Sprint("c", i))}[:i%2]...) })
	}
	wg.Wait()
	conflicts := 0
	for _, err := range errs {
		if odb.KindOf(err) == odb.Conflict {
			conflicts++
		}
	}
	if conflicts != len(errs)-1 {
		t.Errorf("concurrent writers got %v, want one success and otherwise conflicts", errs)
	}
	d.cursor("j", "3", 10, "4=x")
}
