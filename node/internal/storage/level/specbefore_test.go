package level

import (
	"encoding/json"
	"path/filepath"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

func TestSpecBefore(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	db, err := sqldb.Open(ctx, sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")})
	must(t, err)
	t.Cleanup(func() { must(t, db.Close()) })
	specOf := func(value string) json.RawMessage { return json.RawMessage(`{"value":"` + value + `"}`) }
	store := func(name string, values ...string) {
		t.Helper()
		for _, value := range values {
			snap, err := db.Load(ctx)
			must(t, err)
			c := odb.Change{Op: odb.Create, Kind: odb.KindVariable, Name: name, Spec: specOf(value)}
			if d, exists := snap.Get(c.Kind, name); exists {
				c.Op, c.Base = odb.Update, d.Version
			}
			_, err = db.Apply(ctx, odb.ChangeSet{Actor: odb.Actor{Name: "test", Source: "cli"}, Changes: []odb.Change{c}})
			must(t, err)
		}
	}
	member := odb.NewID()
	must(t, db.EnrolMember(ctx, odb.Member{ID: member, Name: "first"}))
	announcePrevious(t, db, member)
	store("changed", "first", "before")
	store("unchanged", "before")
	stored := time.Now()
	testkit.Eventually(t, "the clock has advanced", func() bool { return time.Since(stored) > 2*time.Millisecond })
	must(t, Announce(ctx, db, member))
	store("changed", "after", "last")
	store("new", "after", "last")

	snap, err := db.Load(ctx)
	must(t, err)
	for name, want := range map[string]json.RawMessage{"changed": specOf("before"), "unchanged": nil, "new": nil} {
		d, _ := snap.Get(odb.KindVariable, name)
		if got, err := SpecBefore(db)(ctx, d); string(got) != string(want) || err != nil {
			t.Errorf("%s: got %s, %v; want %s", name, got, err, want)
		}
	}
}
