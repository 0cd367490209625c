package feature

import (
	"errors"
	"path/filepath"
	"testing"

	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
	"signalbox.internal/odb/sqldb"
)

func TestNodeOnTrialHasThePreviousFeatures(t *testing.T) {
	ctx, id := t.Context(), odb.NewID()
	db, err := sqldb.Open(ctx, sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	gate := Gate{
		ID: id, Store: db, OnTrial: true, View: func(string) (member.View, bool) { return member.View{}, true },
		Witnesses: func() ([]replica.Witness, error) { return nil, nil },
	}
	err = errors.Join(db.EnrolMember(ctx, odb.Member{ID: id, Name: "self"}), db.SetMark(ctx, "features_"+id, joinFeatureHashes(capabilities)), gate.Announce(ctx))
	if err != nil {
		t.Fatal(err)
	}
	newFeature := change("channel", `{"path":"/","body":"xlsx"}`)
	if err := gate.Admit(ctx, newFeature); odb.KindOf(err) != odb.Invalid {
		t.Errorf("on trial: got %v, want a rejection", err)
	}
	gate.OnTrial = false
	if gate.Admit(ctx, newFeature) != nil {
		t.Error("the feature is still rejected after the trial")
	}
}
