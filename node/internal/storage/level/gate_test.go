package level

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/node/api/release"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
	"signalbox.internal/odb/sqldb"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// announcePrevious writes the marks as a member of the previous release does.
func announcePrevious(t *testing.T, db odb.Marks, id string) {
	t.Helper()
	marks := strings.Split(previousMarks, "\n")
	must(t, errors.Join(db.SetMark(t.Context(), "features_"+id, marks[0]), db.SetMark(t.Context(), "feature2_"+id, marks[1])))
}

// newGate returns the gate of the node "self", which is alone.
func newGate(t *testing.T) (*Gate, *sqldb.DB) {
	t.Helper()
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")})
	must(t, err)
	t.Cleanup(func() { must(t, db.Close()) })
	gate := &Gate{ID: odb.NewID(), Store: db, Witnesses: func() ([]replica.Witness, error) { return nil, nil }}
	must(t, db.EnrolMember(t.Context(), odb.Member{ID: gate.ID, Name: "self"}))
	return gate, db
}

// wantGate checks all three answers. An empty rejection means that the upgrade is complete.
func wantGate(t *testing.T, gate *Gate, rejection string, upgrading bool) {
	t.Helper()
	ctx := t.Context()
	must(t, gate.Admit(ctx, change("channel", `{"path":"/","body":"xlsx"}`)))
	newValue := change("security", `{"type":"jwt","audience":["`+odb.AnyAudience+`"]}`)
	for _, err := range []error{gate.Admit(ctx, newValue), gate.RequireUpgraded(ctx, "it")} {
		if rejection == "" {
			must(t, err)
		} else if odb.KindOf(err) != odb.Invalid || !strings.Contains(err.Error(), rejection) {
			t.Fatalf("got %v, want %q", err, rejection)
		}
	}
	watch := &Watch{Gate: func() Gate { return *gate }}
	watch.Apply(ctx, nil)
	if got := watch.Upgrading(); got != upgrading {
		t.Fatalf("the watch reports an upgrade: %t, want %t", got, upgrading)
	}
}

func TestGateWaitsForEveryNode(t *testing.T) {
	ctx, other := t.Context(), odb.NewID()
	gate, db := newGate(t)
	wantGate(t, gate, "", false)
	must(t, db.EnrolMember(ctx, odb.Member{ID: other, Name: "other"}))
	wantGate(t, gate, "but node other has joined and has not started yet", false)
	must(t, db.ReportMember(ctx, other, odb.MemberReport{Version: release.Level(2).Version()})) // it has no marks
	wantGate(t, gate, "not supported by node other;", true)
	must(t, Announce(ctx, db, other))
	wantGate(t, gate, "", false)
	announcePrevious(t, db, other) // a downgrade
	wantGate(t, gate, "not supported by node other;", true)
	must(t, db.RemoveMember(ctx, other))
	wantGate(t, gate, "", false)
}

func TestGateWaitsForAWitness(t *testing.T) {
	witness := replica.Witness{ID: odb.NewID(), Name: "third"}
	gate, db := newGate(t)
	gate.Witnesses = func() ([]replica.Witness, error) { return []replica.Witness{witness}, nil }
	announcePrevious(t, db, witness.ID)
	wantGate(t, gate, "not supported by witness third;", true)
	must(t, Announce(t.Context(), db, witness.ID))
	wantGate(t, gate, "", false)
}

func TestNodeOnTrialRetainsItsLevel(t *testing.T) {
	gate, db := newGate(t)
	announcePrevious(t, db, gate.ID)
	gate.OnTrial = true
	must(t, gate.Announce(t.Context()))
	wantGate(t, gate, "not supported by node self;", true)

	gate.OnTrial = false
	must(t, gate.Announce(t.Context()))
	gate.OnTrial = true // of another build of this release
	wantGate(t, gate, "", false)
}
