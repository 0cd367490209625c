package rolling

import (
	"fmt"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/wire/restartapi"
	"signalbox.internal/odb/sqldb"
)

// newStore returns an ODB of its own and its file.
func newStore(t *testing.T) (Store, string) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "odb.sqlite")
	store, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + file})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })
	return store, file
}

// The state of a restart of many nodes is longer than one mark holds, and a shorter
// one that follows leaves nothing of it.
func TestStateOfManyNodes(t *testing.T) {
	t.Parallel()
	store, _ := newStore(t)
	none, _, err := load(t.Context(), store)
	if err != nil || none.State != restartapi.RestartNone || !none.Over() {
		t.Errorf("before the first it is %+v, %v", none, err)
	}
	now := time.Now().UTC()
	for _, nodes := range []int{200, 1, 50, 3} {
		want := restartapi.RollingRestart{ID: "x", State: restartapi.RestartRunning, Begun: now, Nodes: []restartapi.RestartStep{}}
		for i := range nodes {
			want.Nodes = append(want.Nodes, restartapi.RestartStep{
				Name: fmt.Sprintf("box-%d", i), ID: strings.Repeat("i", 26), State: restartapi.StepFailed, Since: now, Begun: &now, Before: now, Started: now,
				Error: "es kam nicht zurück – «" + strings.Repeat("ö", 80) + "»",
			})
		}
		if err := save(t.Context(), store, want); err != nil {
			t.Fatal(err)
		}
		if got, _, err := load(t.Context(), store); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("of %d nodes came back %d, %v", nodes, len(got.Nodes), err)
		}
	}
}
