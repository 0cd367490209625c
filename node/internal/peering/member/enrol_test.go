package member_test

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// The first node of a cluster is a member by itself, every other has to join.
func TestEnrol(t *testing.T) {
	t.Parallel()
	store, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close() //nolint:errcheck // a test
	first, second := odb.Member{ID: strings.Repeat("a", 26), Name: "first", By: "init"}, odb.Member{ID: strings.Repeat("b", 26), Name: "second", By: "init"}
	for range 2 { // the second time it is there
		if err := member.Enrol(t.Context(), store, first); err != nil {
			t.Fatal(err)
		}
	}
	if err := member.Enrol(t.Context(), store, second); err == nil || !strings.Contains(err.Error(), "signalbox token create") {
		t.Errorf("a node that did not join: %v", err)
	}
	if err := store.RemoveMember(t.Context(), first.ID); err != nil {
		t.Fatal(err)
	}
	if err := member.Enrol(t.Context(), store, first); !errors.Is(err, member.ErrRemoved) {
		t.Errorf("a node that was removed: %v", err)
	}
}
