package feature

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
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	db, err := sqldb.Open(ctx, sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")})
	must(err)
	t.Cleanup(func() { must(db.Close()) })
	apply := func(c odb.Change) {
		t.Helper()
		c.Kind = "alert"
		if c.Op == odb.Create {
			spec, err := odb.Decode(c.Kind, []byte(`{"condition":"disk"}`))
			must(err)
			c.Spec, err = odb.Encode(spec)
			must(err)
		}
		_, err := db.Apply(ctx, odb.ChangeSet{Actor: odb.Actor{Name: "test", Source: "cli"}, Changes: []odb.Change{c}})
		must(err)
	}
	check := func(name string, want bool) {
		t.Helper()
		snap, err := db.Load(ctx)
		must(err)
		d, _ := snap.Get("alert", name)
		if got, err := Predates(db, StoredPositions)(ctx, d); got != want || err != nil {
			t.Errorf("%s: got %t, %v; want %t", name, got, err, want)
		}
	}
	first, second := odb.NewID(), odb.NewID()
	must(db.EnrolMember(ctx, odb.Member{ID: first, Name: "first"}))
	must(db.EnrolMember(ctx, odb.Member{ID: second, Name: "second"}))
	must(db.SetMark(ctx, "feature2_"+first, featureHash(Workflows)))
	apply(odb.Change{Op: odb.Create, Name: "old"})
	check("old", true)

	must(Announce(ctx, db, first))
	check("old", true)
	announced := time.Now()
	testkit.Eventually(t, "the ODB's clock has advanced", func() bool { return time.Since(announced) > 2*time.Millisecond })
	apply(odb.Change{Op: odb.Create, Name: "new"})
	must(Announce(ctx, db, second))
	check("new", false)
	apply(odb.Change{Op: odb.Rename, Name: "old", NewName: "old-changed", Base: 1})
	apply(odb.Change{Op: odb.Rename, Name: "new", NewName: "old", Base: 1})
	check("old-changed", true)
	check("old", false)
}
