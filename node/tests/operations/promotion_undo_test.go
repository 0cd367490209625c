package operations_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/revisionapi"
)

func shopCode(version string) string {
	return `import { service } from "@signalbox/sdk"; export const s = service({ name: "shop", handle: () => "` + version + `" });`
}

func shopProject(yaml string) promotionapi.MergeRequest {
	in := request("- {kind: channel, name: shop, spec: {path: /shop, service: shop}}\n" + yaml)
	in.Packages = []api.Package{api.NewPackage("shop", map[string][]byte{"main.ts": []byte(shopCode("promoted"))})}
	return in
}

func discardDrift(t *testing.T, n *nodetest.Node, id string) (promotionapi.Merge, error) {
	return n.API.Call(t.Context(), promotionapi.DiscardDrift, wire.WithBody(promotionapi.DiscardRequest{TargetID: id}))
}

func TestDiscardRestoresOneItem(t *testing.T) {
	t.Parallel()
	n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
	const erp = "- {kind: outgoing, name: erp, spec: {enabled: false, url: \"http://127.0.0.1:%d\", description: %s, timeout: %s}}\n"
	long := strings.Repeat("long", 70)
	kittest.Must(n.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(shopProject(fmt.Sprintf(erp, 1, long, "7s")+"- {kind: cache, name: prices}\n- {kind: cache, name: stock}"))))(t)
	n.Apply(fmt.Sprintf(erp, 2, "first", "7s") + "- {kind: cache, name: prices, spec: {description: local}}\n- {kind: cache, name: own}")
	n.Apply(fmt.Sprintf(erp, 2, "second", "9s"))
	n.Deploy("shop", shopCode("first hotfix"))
	n.Deploy("shop", shopCode("second hotfix"))
	removal := request("{kind: cache, name: stock}")
	removal.Source.ID, removal.Answers.Take = "other", []string{"all"}
	kittest.Must(n.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(removal)))(t)
	removal.Documents, removal.Prune = nil, true
	kittest.Must(n.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(removal)))(t)

	for _, name := range []string{"erp", "shop", "stock", "prices"} {
		before := kittest.Must(n.API.Call(ctx, promotionapi.GetDrift, wire.None{}))(t).Items
		at := slices.IndexFunc(before, func(item promotionapi.DriftItem) bool { return item.Name == name })
		if at < 0 {
			t.Fatalf("%s has no local change in %+v", name, before)
		}
		id := before[at].TargetID
		got := kittest.Must(discardDrift(t, n, id))(t)
		others := slices.DeleteFunc(before, func(item promotionapi.DriftItem) bool { return item.TargetID == id })
		if after := kittest.Must(n.API.Call(ctx, promotionapi.GetDrift, wire.None{}))(t).Items; len(got.Changes) != 1 || got.Changes[0].Name != name || len(after) != len(others) {
			t.Fatalf("%s: got the changes %+v and the drift %+v, want one change and %+v", name, got.Changes, after, others)
		}
		if name == "erp" && len(got.Changes[0].Diff) != 2 {
			t.Errorf("got %+v, want the description and the timeout, but not the address", got.Changes[0].Diff)
		}
		if again := kittest.Must(discardDrift(t, n, id))(t); len(again.Changes) > 0 {
			t.Errorf("%s: a repeated request changed %+v", name, again.Changes)
		}
	}
	if got := n.Do(http.MethodGet, "/shop", ""); !strings.Contains(got.Body, "promoted") {
		t.Errorf("got %+v, want the promoted code", got)
	}

	// A value that was retained in a conflict replaced the promoted one before it was ever stored.
	n.Apply("{kind: cache, name: prices, spec: {description: local}}")
	conflict := request("{kind: cache, name: prices, spec: {description: new}}")
	conflict.Answers.Keep = []string{"all"}
	kittest.Must(n.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(conflict)))(t)
	_, err := discardDrift(t, n, kittest.Must(n.API.Call(ctx, promotionapi.GetDrift, wire.None{}))(t).Items[0].TargetID)
	kittest.WantProblem(t, err, http.StatusGone, "promote it again")
}

func TestRevertedPromotions(t *testing.T) {
	t.Parallel()
	n, ctx := nodetest.Start(t, nodetest.Options{}), t.Context()
	promote := func(yaml string) int64 {
		return kittest.Must(n.API.Call(ctx, promotionapi.MergeOp, wire.WithBody(shopProject(yaml))))(t).Revision
	}
	revert := func(revision int64) promotionapi.Merge {
		return kittest.Must(n.API.Call(ctx, promotionapi.Revert, wire.WithBody(promotionapi.RevertRequest{Revision: revision, Answers: promotionapi.MergeAnswers{Keep: []string{"all"}}})))(t)
	}
	wantReverted := func(want ...int64) promotionapi.Drift {
		t.Helper()
		got := kittest.Must(n.API.Call(ctx, promotionapi.GetDrift, wire.None{}))(t)
		if !slices.Equal(got.Reverted, want) {
			t.Fatalf("got the reverted promotions %v, want %v", got.Reverted, want)
		}
		return got.Drift
	}
	const prices = "- {kind: cache, name: prices}\n"
	first := promote(prices)
	wantReverted()
	n.Apply("{kind: cache, name: prices, spec: {description: local}}")
	revert(first)
	if got := wantReverted(first); len(got.Promotions)+len(got.Items) > 0 {
		t.Errorf("without a promotion: got %+v, want no drift", got)
	}

	second := promote(prices)
	if got := wantReverted(first); len(got.Items) != 1 {
		t.Errorf("got %+v, want the retained change", got.Items)
	}
	again := revert(first)
	if len(again.Items)+len(again.Changes)+len(again.Errors) > 0 {
		t.Errorf("got %+v, want an empty plan", again)
	}
	wantWarning(t, again.Warnings, "already reverted")

	third := promote(prices + "- {kind: cache, name: a}")
	fourth := promote(prices + "- {kind: cache, name: a}\n- {kind: cache, name: b}")
	undo := revert(third).Revision
	wantReverted(first, third)
	revert(undo)
	wantReverted(first)
	kittest.Must(n.API.Call(ctx, revisionapi.Rollback, wire.WithBody(revisionapi.RollbackRequest{Revision: second})))(t)
	wantReverted(first, third, fourth)
	kittest.Must(n.API.Call(ctx, revisionapi.Rollback, wire.WithBody(revisionapi.RollbackRequest{Revision: fourth})))(t)
	wantReverted(first)
}
