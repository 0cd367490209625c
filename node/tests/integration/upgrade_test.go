package integration_test

import (
	"net/http"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/serviceapi"
)

// beforeBuilder is the last release without integrations.
const beforeBuilder = "8110a42"

func TestIntegrationsWaitForEveryMember(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: testkit.BinaryOf(t, beforeBuilder), Older: true, Nodes: 3, ODB: "replicated", Fixed: true})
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
		const reason = "uses the integration builder, which is not supported by node "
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

// The earlier release cannot run an integration, but loses neither its rejected records nor its pause.
func TestBinaryRollbackRetainsRecords(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	testkit.NoRerun(t)
	t.Parallel()
	dir, ctx := testkit.DataDir(t), t.Context()
	up := func(binary string) (*nodetest.Process, *site) {
		p := nodetest.Up(t, binary, dir)
		s := siteOf(t, &nodetest.Node{T: t, API: p.API, Info: node.Info{Dir: dir, Control: p.Control, CA: p.CA, Token: p.Token}})
		s.name = "stock"
		return p, s
	}
	process, s := up(kittest.Binary(t))
	partner := s.deployStock(s.name, nil)
	s.drop("a.csv", "sku;qty\nA;1\nB;0\n")
	s.done(1, 0, 1)
	id := s.rejected(3, "422")
	s.must(s.API.Do(ctx, integrationapi.PauseIntegration, wire.Name{Name: s.name}))
	s.drop("b.csv", "sku;qty\nC;3\n")
	s.must(process.Stop())

	process, s = up(testkit.BinaryOf(t, beforeBuilder))
	out, err := s.API.Call(ctx, messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{id}}))
	s.must(err)
	s.equal("a resend by the earlier release", out.Items[0].Outcome, "skipped")
	s.must(process.Stop())

	_, s = up(kittest.Binary(t))
	s.equal("state", s.summary().State, "paused")
	s.must(s.API.Do(ctx, integrationapi.ResumeIntegration, wire.Name{Name: s.name}))
	s.totals("{3 2 0 1} runs=2 records=1 messages=1")
	s.resend(id, `{"sku":"B","qty":2}`)
	s.equal("accepted", partner, "A=1 C=3 B=2")
}
