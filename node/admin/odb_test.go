package admin_test

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// CheckODB checks the rig's own database.
func (b *box) CheckODB(ctx context.Context) (odb.CheckReport, error) {
	info, err := b.store.Info(ctx)
	if err != nil {
		return odb.CheckReport{}, err
	}
	return sqldb.Check(ctx, sqldb.Config{DSN: "sqlite:" + info.Where})
}

func (*box) CheckReplicas(context.Context, *odb.CheckReport) {}

func (*box) RepairReplica(_ context.Context, name string) (placementapi.RepairedODB, error) {
	return placementapi.RepairedODB{Node: name, Tables: []string{"odb_token"}, Saved: "replica/outvoted-1"}, nil
}

// ODBGroup is one of two boxes, or none when the test says so.
func (b *box) ODBGroup(context.Context) *placementapi.ODBGroup {
	if b.noGroup.Load() {
		return nil
	}
	return &placementapi.ODBGroup{Majority: true, Leader: "node-1", Needed: []string{"node-1"}, Members: []placementapi.ODBMember{{Name: "node-1", Votes: true}, {Name: "node-2"}}}
}

// RescueODB goes on without node-2.
func (b *box) RescueODB(_ context.Context, node string, dry bool) (placementapi.RescuedODB, error) {
	done := placementapi.RescuedODB{Node: node, Lost: []string{"node-2"}}
	if !dry {
		done.Saved = "/saved"
	}
	return done, nil
}

func TestODBGroup(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	c := r.as(t, odb.Viewer)
	if g, err := c.Call(t.Context(), placementapi.ShowODBGroup, wire.None{}); err != nil || !g.Majority || len(g.Members) != 2 {
		t.Errorf("%+v, %v", g, err)
	}
	r.noGroup.Store(true)
	_, err := c.Call(t.Context(), placementapi.ShowODBGroup, wire.None{})
	if p, ok := errors.AsType[*api.Problem](err); !ok || p.Status != http.StatusNotFound {
		t.Errorf("of a cluster with a database: %v", err)
	}
}

// CopyODB goes as the DSN says: it fails early or late, or tells of two steps.
func (b *box) CopyODB(_ context.Context, dsn, by string, progress func(placementapi.CopyStep)) (placementapi.CopiedODB, error) {
	progress(placementapi.CopyStep{Phase: "freeze"})
	if dsn == "sqlite:full" {
		return placementapi.CopiedODB{}, odb.Errorf(odb.Conflict, "copy ODB", "", "it is not empty")
	}
	progress(placementapi.CopyStep{Phase: "copy", Rows: 1000})
	switch dsn {
	case "sqlite:late":
		return placementapi.CopiedODB{}, odb.Errorf(odb.Unavailable, "copy ODB", "", "%w", &odb.Frozen{To: "there", By: by})
	case "sqlite:broken":
		return placementapi.CopiedODB{}, errors.New("planted-secret")
	}
	progress(placementapi.CopyStep{Phase: "switch"})
	return placementapi.CopiedODB{ID: "1", To: dsn, Revision: 7}, nil
}

func TestCopyODB(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	r := newRig(t)
	c := r.as(t, odb.Admin)
	var phases []string
	done, err := c.CopyODB(t.Context(), "sqlite:new", func(s placementapi.CopyStep) { phases = append(phases, s.Phase) })
	if err != nil || done.Revision != 7 || done.To != "sqlite:new" || !slices.Equal(phases, []string{"copy", "switch"}) {
		t.Errorf("%+v, %v, %v", done, phases, err)
	}
	for dsn, want := range map[string]struct {
		status int
		code   string
	}{
		"sqlite:full":   {http.StatusConflict, api.CodeConflict},
		"sqlite:late":   {http.StatusServiceUnavailable, api.CodeUnavailable},
		"sqlite:broken": {http.StatusInternalServerError, api.CodeInternal},
	} {
		_, err := c.CopyODB(t.Context(), dsn, nil)
		p, ok := errors.AsType[*api.Problem](err)
		if !ok || p.Status != want.status || p.Code != want.code || p.CID == "" || p.Detail == "planted-secret" {
			t.Errorf("%s: %+v, %v", dsn, p, err)
		}
	}
}

func TestCheckODB(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	report, err := r.as(t, odb.Admin).Call(t.Context(), placementapi.CheckODB, wire.None{})
	if err != nil || report.Worst() == odb.FindingFault || report.Kind != "sqlite" || report.Schema != report.Knows || len(report.Findings) < 10 {
		t.Errorf("%+v, %v", report, err)
	}
}
