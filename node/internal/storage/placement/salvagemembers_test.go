package placement

import (
	"errors"
	"maps"
	"path/filepath"
	"testing"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
	"signalbox.internal/odb/sqldb"
)

func TestSalvageRestoresLostMembers(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	db, err := sqldb.Open(ctx, sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	self, replaced, replacement := odb.NewID(), odb.NewID(), odb.NewID()
	cached := []odb.Member{{ID: self, Name: "a"}, {ID: replacement, Name: "b"}, {ID: replaced, Name: "b", Removed: time.Now()}}
	if err := restoreMembers(ctx, db, cached, false); !errors.Is(err, replica.ErrNotSoleMember) {
		t.Fatalf("a plain salvage: %v", err)
	}
	if err := errors.Join(db.EnrolMember(ctx, odb.Member{ID: replaced, Name: "b"}), restoreMembers(ctx, db, cached, true), restoreMembers(ctx, db, cached, true)); err != nil {
		t.Fatal(err)
	}
	all, err := db.ListMembers(ctx)
	isMember := map[string]bool{}
	for _, m := range all {
		isMember[m.ID] = m.Removed.IsZero()
	}
	if !maps.Equal(isMember, map[string]bool{self: true, replacement: true, replaced: false}) {
		t.Errorf("got %+v, %v", all, err)
	}
}
