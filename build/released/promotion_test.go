package released_test

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
)

// promotedProject returns a temporary copy of the project that the release has promoted.
func promotedProject(t *testing.T, release string) string {
	t.Helper()
	dir := testkit.DataDir(t)
	must(t, extract(filepath.Join(release, "promoted.tar.gz"), dir))
	return filepath.Join(dir, "promoted")
}

// checkHotfix expects the hotfix as the only drift from the released origins.
func checkHotfix(t *testing.T, n *nodetest.Node) {
	t.Helper()
	drift, err := n.API.Call(t.Context(), promotionapi.GetDrift, wire.None{})
	if err != nil || len(drift.Promotions) != 1 || len(drift.Items) != 1 {
		t.Fatalf("the drift is %+v, %v, want one promotion and one item", drift, err)
	}
	if item := drift.Items[0]; item.Name != "shop.status" || item.Field != "description" || string(item.Current) != `"hotfix"` {
		t.Errorf("the drift is %+v, want the description of shop.status", item)
	}
}

// checkPromotion promotes the released project again, with one more channel. That retains the hotfix, and
// does not verify again what has passed.
func checkPromotion(t *testing.T, n *nodetest.Node, release string) {
	t.Helper()
	checkHotfix(t, n)
	dir := promotedProject(t, release)
	request := promotionapi.MergeRequest{
		Packages:  []api.Package{api.NewPackage("shop", readTree(t, dir, "packages", "shop"))},
		Documents: []projectapi.Document{{Name: "echo.yaml", Text: "{kind: channel, name: shop.echo, spec: {path: /shop/echo, service: signalbox.echo}}"}},
	}
	must(t, json.Unmarshal(readFile(t, dir, ".signalbox-source"), &request.Source))
	for name, text := range readTree(t, dir, "definitions") {
		request.Documents = append(request.Documents, projectapi.Document{Name: name, Text: string(text)})
	}
	merged, err := n.API.Call(t.Context(), promotionapi.MergeOp, wire.WithBody(request))
	if err != nil || !merged.Applied || len(merged.Changes) != 1 {
		t.Fatalf("the merge returned %+v, %v, want one change", merged, err)
	}
	checkHotfix(t, n)
	verification, err := n.API.Call(t.Context(), promotionapi.VerifyRevision, wire.WithBody(promotionapi.VerifyRequest{}))
	isEarlier := func(item promotionapi.VerifiedCalls) bool { return item.Name == "shop.status" }
	if err != nil || len(verification.Items) == 0 || slices.ContainsFunc(verification.Items, isEarlier) {
		t.Errorf("the verification is %+v, %v, want only the new channel", verification, err)
	}
}

// checkMergeCommand merges the released project as an operator would. It needs the system clock.
func checkMergeCommand(t *testing.T, n *nodetest.Node, release string) {
	t.Helper()
	remote := []string{"--url", n.Control, "--ca", n.CA, "--token", n.Token}
	if out, code := signalbox(t, append(remote, "apply", "--project", promotedProject(t, release), "--merge")...); code != 0 {
		t.Fatalf("apply --merge exited with %d: %s", code, out)
	}
	if out, code := signalbox(t, append(remote, "drift")...); code != 0 || !strings.Contains(out, "shop.status") {
		t.Errorf("drift exited with %d: %s", code, out)
	}
	checkHotfix(t, n)
}
