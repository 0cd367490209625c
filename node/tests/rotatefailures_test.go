package tests_test

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/node/wire/messageapi"
)

const tenantChargeService = `import { service } from "@signalbox/sdk";
export const charge = service({ name: "tenant.charge", handle: (ctx, input: any) => {
  const r = ctx.conn.http("bank").post("/charge", { json: input.order + "/" + ctx.http?.query.tenant });
  if (!r.ok) throw new Error("declined");
} });`

// Failed messages can be resent after the old keys are deleted: on the node that deletes them, on another
// node, and on one that was offline.
func TestFailedMessagesSurviveKeyDeletion(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.Sequential(t)
	t.Parallel()
	first, bank := nodetest.Start(t, nodetest.Options{}), &acquirer{}
	first.Apply(fmt.Sprintf("kind: outgoing\nname: bank\nspec: {url: %q, allow: [127.0.0.1]}", kittest.Serve(t, bank)))
	first.Deploy("tenant", tenantChargeService)
	first.Apply("kind: channel\nname: charge\nspec: {method: POST, path: /charge, service: tenant.charge}")
	second := nodetest.Join(t, "second", first.JoinToken(joinapi.CreateJoinToken{}).Token)
	offline := nodetest.Join(t, "offline", first.JoinToken(joinapi.CreateJoinToken{}).Token)
	kittest.AwaitMembers(t, first, second, offline)
	for i, n := range []*nodetest.Node{first, second, offline} {
		if a := n.Do(http.MethodPost, "/charge?tenant=acme", fmt.Sprintf(`{"order":%d}`, i)); a.Status != http.StatusInternalServerError {
			t.Fatalf("%s: got %d %s, want a failure", n.Name, a.Status, a.Body)
		}
	}
	failed := awaitListed(t, first, messageapi.MessageQuery{Unresolved: true}, 3)
	if failed[0].Node == failed[1].Node || failed[1].Node == failed[2].Node || failed[0].Node == failed[2].Node {
		t.Fatalf("got %+v, want one message on each node", failed)
	}

	if err := offline.Stop(); err != nil {
		t.Fatal(err)
	}
	rotateAll(t, first)
	if keys := kittest.Must(nodetest.NewClient(t, second.Control, second.CA, first.Token).Call(t.Context(), keyapi.ListSecrets, wire.None{}))(t).Keys; len(keys) != 1 {
		t.Errorf("the second node has the keys %+v, want only the new one", keys)
	}
	if err := second.Stop(); err != nil {
		t.Fatal(err)
	}
	kittest.AwaitMembers(t, first, nodetest.Start(t, nodetest.Options{Dir: second.Dir}), nodetest.Start(t, nodetest.Options{Dir: offline.Dir}))

	bank.open.Store(true)
	for _, m := range awaitListed(t, first, messageapi.MessageQuery{Unresolved: true}, 3) {
		resendOne(t, first, messageapi.Resend{IDs: []string{m.ID}}, "done")
	}
	if got, want := slices.Sorted(slices.Values(bank.charged())), []string{`"0/acme"`, `"1/acme"`, `"2/acme"`}; !slices.Equal(got, want) {
		t.Errorf("the bank has received %v, want %v", got, want)
	}
}
