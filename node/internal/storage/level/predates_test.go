package level

import (
	"path/filepath"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

func TestPredates(t *testing.T) {
	ctx := t.Context()
	db, err := sqldb.Open(ctx, sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")})
	must(t, err)
	t.Cleanup(func() { must(t, db.Close()) })
	apply := func(c odb.Change) {
		t.Helper()
		c.Kind = "alert"
		if c.Op == odb.Create {
			spec, err := odb.Decode(c.Kind, []byte(`{"condition":"disk"}`))
			must(t, err)
			c.Spec, err = odb.Encode(spec)
			must(t, err)
		}
		_, err := db.Apply(ctx, odb.ChangeSet{Actor: odb.Actor{Name: "test", Source: "cli"}, Changes: []odb.Change{c}})
		must(t, err)
	}
	check := func(name string, want bool) {
		t.Helper()
		snap, err := db.Load(ctx)
		must(t, err)
		d, _ := snap.Get("alert", name)
		if got, err := Predates(db)(ctx, d); got != want || err != nil {
			t.Errorf("%s: got %t, %v; want %t", name, got, err, want)
		}
	}
	first, second := odb.NewID(), odb.NewID()
	must(t, db.EnrolMember(ctx, odb.Member{ID: first, Name: "first"}))
	must(t, db.EnrolMember(ctx, odb.Member{ID: second, Name: "second"}))
	must(t, db.SetMark(ctx, "feature2_"+first, "RbNPFt"))
	apply(odb.Change{Op: odb.Create, Name: "old"})
	check("old", true)

	announcePrevious(t, db, first)
	check("old", true)
	announced := time.Now()
	testkit.Eventually(t, "the ODB's clock has advanced", func() bool { return time.Since(announced) > 2*time.Millisecond })
	apply(odb.Change{Op: odb.Create, Name: "new"})
	must(t, Announce(ctx, db, second))
	check("new", false)
	apply(odb.Change{Op: odb.Rename, Name: "old", NewName: "old-changed", Base: 1})
	apply(odb.Change{Op: odb.Rename, Name: "new", NewName: "old", Base: 1})
	check("old-changed", true)
	check("old", false)
}
