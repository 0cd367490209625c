package integration_test

import (
	"net/http"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/serviceapi"
)

func TestPreviousReleaseRejectsGeneratedCode(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	p := nodetest.Up(t, testkit.BinaryOf(t, testkit.PreviousRelease), testkit.DataDir(t))
	s := &site{t: t}
	_, err := p.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: s.promotion().Packages}))
	s.refused(err, "integration.yaml")
}

func TestIntegrationsWaitForEveryMember(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: testkit.BinaryOf(t, testkit.PreviousRelease), Older: true, Nodes: 3, ODB: "replicated", Fixed: true})
	f.Upgrade(kittest.Binary(t))
	s, ctx, first, last := &site{t: t}, t.Context(), f.Boxes[0], f.Boxes[2]
	stop := func(b *nodetest.Box) {
		testkit.Eventually(t, "the ODB tolerates the loss of a node", func() bool {
			group, err := first.API.Call(ctx, placementapi.ShowODBGroup, wire.None{})
			return err == nil && group.Spare > 0
		})
		s.must(b.Stop())
	}
	t.Cleanup(func() {
		if t.Failed() {
			f.TellLogs()
		}
	})
	for _, b := range f.Boxes[:2] {
		stop(b)
		b.Start()
	}
	promotion := s.promotion()
	promotion.Documents = append(promotion.Documents, projectapi.Document{Name: "out.yaml", Text: "{kind: outgoing, name: out, spec: {type: folder, folder: {root: out}}}"})
	allRejected := func() {
		const reason = "the integration uses a feature of Signalbox 1.1.0, which is not supported by node "
		testkit.Succeeds(t, func() error {
			_, err := first.API.Call(ctx, projectapi.ExportProject, projectapi.ExportProjectInput{})
			return err
		})
		_, err := first.API.Call(ctx, serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: promotion.Packages, Force: true}))
		s.refused(err, reason)
		_, err = first.API.Call(ctx, projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Packages: promotion.Packages, Documents: promotion.Documents}))
		s.refused(err, reason)
		_, err = first.API.Call(ctx, promotionapi.PlanMerge, wire.WithBody(promotion))
		s.refused(err, reason)
		_, err = first.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(promotion))
		s.refused(err, reason)
	}
	allRejected()
	stop(last)
	allRejected()
	last.Start()
	testkit.Succeeds(t, func() error {
		_, err := first.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(promotion))
		return err
	})
	s.becomes("the upgraded node", "200", func() (any, error) {
		got, err := nodetest.TryDo(ctx, http.MethodPost, last.Traffic+"/direct", `{"n":1}`, "Content-Type", "application/json")
		return got.Status, err
	})
}
