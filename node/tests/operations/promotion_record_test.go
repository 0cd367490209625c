package operations_test

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/statusapi"
)

func withCode(in promotionapi.MergeRequest, handler string) promotionapi.MergeRequest {
	in.Packages = []api.Package{api.NewPackage("shop", map[string][]byte{
		"main.ts": []byte(`import { service } from "@signalbox/sdk"; export const s = service({ name: "shop", handle: ` + handler + " });"),
	})}
	return in
}

func TestFailureSurvivesARestart(t *testing.T) {
	t.Parallel()
	n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
	check := func(ask promotionapi.VerifyRequest, reason string) error {
		if got := kittest.Must(n.API.Call(ctx, promotionapi.VerifyRevision, wire.WithBody(ask)))(t); got.Reason != reason {
			return fmt.Errorf("got %+v, want %s", got, reason)
		}
		return nil
	}
	kittest.Must(0, check(promotionapi.VerifyRequest{}, promotionapi.ReasonNothingToCount))(t)
	broken := kittest.Must(n.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(withCode(request("{kind: channel, name: shop, spec: {path: /shop, service: shop}}"), `() => { throw new Error("broken") }`))))(t)
	nodetest.Eventually(t, func() error {
		ask := promotionapi.VerifyRequest{Checkpoint: kittest.Must(n.API.Call(ctx, promotionapi.VerifyRevision, wire.WithBody(promotionapi.VerifyRequest{})))(t).Checkpoint}
		n.Do(http.MethodGet, "/shop", "")
		return check(ask, promotionapi.ReasonCallsFailed)
	})
	n.Stop()
	n = nodetest.Start(t, nodetest.Options{Dir: n.Dir})
	ask := promotionapi.VerifyRequest{Revision: kittest.Must(n.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(request("{kind: cache, name: unrelated}"))))(t).Revision}
	if got := kittest.Must(n.API.Call(ctx, promotionapi.VerifyRevision, wire.WithBody(ask)))(t); got.Result != promotionapi.VerificationFailed || got.Items[0].Revision != broken.Revision {
		t.Errorf("got %+v, want the failure of revision %d", got, broken.Revision)
	}
	kittest.WantProblem(t, n.API.Do(ctx, promotionapi.AcceptRevision, wire.WithBody(promotionapi.AcceptRequest{Revision: ask.Revision + 1})), http.StatusNotFound, "revision")
	kittest.Must(0, n.API.Do(ctx, promotionapi.AcceptRevision, wire.WithBody(promotionapi.AcceptRequest{})))(t)
	kittest.Must(0, check(ask, promotionapi.ReasonNothingToCount))(t)
}

func TestFailureOnASecondNode(t *testing.T) {
	t.Parallel()
	a, ctx := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"odb": "replicated"}}), t.Context()
	b := nodetest.Join(t, "second", a.JoinToken(joinapi.CreateJoinToken{}).Token)
	in := request("{kind: channel, name: shop, spec: {path: /shop, service: shop}}")
	var working promotionapi.Merge
	nodetest.Eventually(t, func() (err error) { // until the new member has announced its features
		working, err = a.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(withCode(in, "() => 1")))
		return err
	})
	kittest.Must(a.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(withCode(in, `() => { throw new Error("broken") }`))))(t)
	want := func(n *nodetest.Node, outcome string) {
		t.Helper()
		nodetest.Eventually(t, func() error { // a busy node may miss a reading
			ask := promotionapi.VerifyRequest{Checkpoint: kittest.Must(n.API.Call(ctx, promotionapi.VerifyRevision, wire.WithBody(promotionapi.VerifyRequest{})))(t).Checkpoint, Final: true}
			n.Do(http.MethodGet, "/shop", "")
			if got := kittest.Must(n.API.Call(ctx, promotionapi.VerifyRevision, wire.WithBody(ask)))(t); cmp.Or(got.Reason, got.Result) != outcome || strings.Contains(got.Detail, "not recorded") {
				return fmt.Errorf("got %+v, want %s", got, outcome)
			}
			return nil
		})
	}
	want(a, promotionapi.ReasonCallsFailed)

	in = request("{kind: channel, name: shop, spec: {path: /shop, service: shop, timeout: 9s}}")
	kittest.Must(a.API.Call(ctx, serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: withCode(in, `() => "hotfix"`).Packages})))(t)
	kittest.Must(a.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(withCode(in, `() => { throw new Error("broken") }`))))(t)
	want(b, promotionapi.ReasonEarlierFailure)
	hotfix := working.Revision + 2
	if got := kittest.Must(a.API.Call(ctx, promotionapi.Revert, wire.WithBody(promotionapi.RevertRequest{Revision: hotfix, DryRun: true})))(t); !strings.Contains(fmt.Sprint(got.Warnings), "verification failed") {
		t.Errorf("reverting the hotfix: got %+v, want a warning", got)
	}

	kittest.Must(a.API.Call(ctx, revisionapi.Rollback, wire.WithBody(revisionapi.RollbackRequest{Revision: working.Revision})))(t)
	kittest.Must(a.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(withCode(in, "() => 1"))))(t)
	want(b, promotionapi.VerificationPassed)

	in = withCode(in, `() => { throw new Error("broken") }`)
	for i, warnings := range [][]string{
		kittest.Must(a.API.Call(ctx, revisionapi.Rollback, wire.WithBody(revisionapi.RollbackRequest{Revision: working.Revision + 1, DryRun: true})))(t).Warnings,
		kittest.Must(a.API.Call(ctx, promotionapi.PlanMerge, wire.WithBody(in)))(t).Warnings,
		kittest.Must(a.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(in)))(t).Warnings,
	} {
		if !strings.Contains(fmt.Sprint(warnings), "verification failed") {
			t.Errorf("request %d activates the failed version: got %q, want a warning", i, warnings)
		}
	}
}

func TestDataForTheApp(t *testing.T) {
	t.Parallel()
	n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
	if got, want := kittest.Must(n.API.Call(ctx, statusapi.GetStatus, wire.None{}))(t).ClusterID, kittest.Must(n.API.Call(ctx, projectapi.ExportProject, projectapi.ExportProjectInput{}))(t).Source.ID; got == "" || got != want {
		t.Errorf("got the cluster ID %q, want the source ID %q", got, want)
	}

	in := withCode(request("{kind: channel, name: c, spec: {path: {var: path}, service: shop}}"), `(ctx) => ctx.variable("limit")`)
	if got := kittest.Must(n.API.Call(ctx, promotionapi.PlanMerge, wire.WithBody(in)))(t); !slices.Equal(got.MissingVariables, []string{"limit", "path"}) {
		t.Errorf("got %+v, want the variables of the code and the channel", got)
	}

	n.Apply("{kind: cache, name: c}")
	cursor := kittest.Must(n.API.Call(ctx, statusapi.GetEvents, statusapi.EventsInput{}))(t).Cursor
	kittest.Must(n.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(request("{kind: cache, name: c}"))))(t)
	if got := kittest.Must(n.API.Call(ctx, statusapi.GetEvents, statusapi.EventsInput{After: cursor}))(t); !slices.ContainsFunc(got.Events, func(e statusapi.Event) bool { return e.Type == "promotion" }) {
		t.Errorf("a promotion without changes: got %+v, want its event", got)
	}
}

func TestDeletionOfIdleConsumers(t *testing.T) {
	t.Parallel()
	n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
	kittest.Must(n.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(withCode(request(`
- {kind: channel, name: idle, spec: {transport: topic, topic: {name: a}, service: shop}}
- {kind: pubsub, name: erp, spec: {topics: [a]}}`), "() => 1"))))(t)
	in := request("{kind: cache, name: c}")
	for prune, wrong := range map[bool]string{false: "no further messages", true: "until it is deleted"} {
		in.Prune = prune
		risks := kittest.Must(n.API.Call(ctx, promotionapi.PlanMerge, wire.WithBody(in)))(t).Risks
		if text := fmt.Sprint(risks); len(risks) != 2 || strings.Contains(text, wrong) || strings.Contains(text, "orphan") {
			t.Errorf("with prune %t: got %s", prune, text)
		}
	}
}
