package tests_test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/auditapi"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/node/wire/trialapi"
)

func shopCode(body string) string {
	return "import { service } from \"@signalbox/sdk\";\nexport const save = service({ name: \"shop.save\", handle(ctx, input: any) {\n" + body + "\n} });"
}

func tryShop(t *testing.T, n *nodetest.Node, message, body string, live bool) trialapi.Trial {
	t.Helper()
	edited := api.NewPackage("shop", map[string][]byte{"shop.ts": []byte(shopCode(body))})
	got, err := n.API.Call(t.Context(), trialapi.TryPackage, wire.WithBody(trialapi.TrialRequest{Package: edited, Message: message, Live: live}))
	if err != nil {
		t.Fatal(err)
	}
	return got
}

func TestTrialRepeatsTheCallOfEveryTransport(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	n.Deploy("shop", shopCode(`throw new Error("no order " + input.n);`))
	n.Apply(`kind: outgoing
name: inbox
spec: {type: folder, folder: {root: inbox}}
---
kind: channel
name: web
spec: {method: POST, path: "/orders/{shop}", service: shop.save, params: separate}
---
kind: channel
name: files
spec: {transport: file, connection: inbox, service: shop.save, body: json, attempts: 1, file: {settle: 0s, every: 100ms}}
---
kind: channel
name: events
spec: {transport: topic, topic: {name: orders}, service: shop.save, attempts: 1}
---
kind: job
name: nightly
spec: {service: shop.save, cron: "0 3 1 1 *", payload: {n: 4}}`)
	n.Do(http.MethodPost, "/orders/main?tenant=a", `{"n":1}`, "Content-Type", "application/json", "X-Region", "north")
	inbox := filepath.Join(n.Dir, "files", "inbox")
	if err := os.MkdirAll(inbox, 0o700); err != nil {
		t.Fatal(err)
	}
	writeAtomically(t, filepath.Join(inbox, "a.json"), `{"n":2}`)
	_, published := n.API.Call(t.Context(), topicapi.PublishOp, wire.WithNameAndBody("orders", topicapi.Publish{Body: []byte(`{"n":3}`), ID: "order-3"}))
	_, started := n.API.Call(t.Context(), jobapi.RunJobOp, wire.WithNameAndBody("nightly", jobapi.RunJob{}))
	if err := errors.Join(published, started); err != nil {
		t.Fatal(err)
	}
	failed := awaitListed(t, n, messageapi.MessageQuery{Unresolved: true}, 4)
	found, err := n.API.Call(t.Context(), messageapi.ListFailureGroups, messageapi.FailureGroupQuery{Service: "shop.save"})
	if err != nil || len(found.Items) != 1 || found.Items[0].Count != 4 {
		t.Errorf("groups: %+v, %v; want one with all messages", found, err)
	}

	const echo = `return [input.n, ctx.http?.params.shop, ctx.http?.query.tenant, ctx.http?.headers["x-region"], ctx.message?.file?.name ?? ctx.message?.id, ctx.job?.name].filter(Boolean).join(" ");`
	want := map[string]string{"http": `"1 main a north"`, "file": `"2 a.json"`, "topic": `"3 order-3"`, "scheduler": `"4 nightly"`}
	for _, m := range failed {
		if got := tryShop(t, n, m.ID, echo, false); got.Outcome != "done" || got.Output.Text != want[m.Transport] {
			t.Errorf("%s: %+v with output %+v, want %s", m.Transport, got, got.Output, want[m.Transport])
		}
	}
	got := tryShop(t, n, failed[0].ID, "ctx.log.info(\"here\", { a: 1 });\nthrow new Error(\"still wrong\");", false)
	if got.Outcome != "failed" || got.Place != "shop.ts:4" || got.Package != "shop" || !slices.Equal(got.Log, []string{`info here {"a":1}`}) {
		t.Errorf("a new error: %+v", got)
	}
	if got := tryShop(t, n, failed[0].ID, "return 5 5;", false); got.Outcome != trialapi.TrialInvalid || got.Messages[0].Line != 3 {
		t.Errorf("a syntax error: %+v", got)
	}

	awaitListed(t, n, messageapi.MessageQuery{Service: "shop.save"}, 4)
	awaitListed(t, n, messageapi.MessageQuery{Cause: failed[0].Cause}, 4)
	if s, err := n.API.Call(t.Context(), serviceapi.ShowService, wire.Name{Name: "shop.save"}); err != nil || s.Figures.Count != 4 {
		t.Errorf("the statistics count trials: %+v, %v", s.Figures, err)
	}
}

func TestTrialUsesConnectionsOnlyWhenLive(t *testing.T) {
	t.Parallel()
	n, bank := nodetest.Start(t, nodetest.Options{}), &acquirer{}
	bank.open.Store(true)
	n.Deploy("shop", shopCode(`throw new Error("broken");`))
	n.Apply(fmt.Sprintf("kind: outgoing\nname: bank\nspec: {url: %q, allow: [127.0.0.1]}", kittest.Serve(t, bank)))
	_, _ = n.API.Invoke(t.Context(), "shop.save", []byte(`{"n":1}`), "") // it fails
	id := awaitListed(t, n, messageapi.MessageQuery{Unresolved: true}, 1)[0].ID

	const charge = `try { ctx.conn.http("bank").post("/charge", { json: input }); } catch {}`
	for code, operation := range map[string]string{charge: "http.", `ctx.publish("orders", 1);`: "publish", `ctx.kv.set("a", 1);`: "kv."} {
		if got := tryShop(t, n, id, code, false); got.Outcome != trialapi.TrialBlocked || !strings.Contains(got.Operations[0].Operation, operation) || len(bank.charged()) != 0 {
			t.Errorf("%s without live: %+v", code, got)
		}
	}
	if got := tryShop(t, n, id, charge, true); got.Outcome != "done" || got.Operations[0].Target != "bank" || !slices.Equal(bank.charged(), []string{`{"n":1}`}) {
		t.Errorf("live: %+v, charged %q", got, bank.charged())
	}
	testkit.Eventually(t, "the live trial is audited", func() bool {
		log, err := n.API.Call(t.Context(), auditapi.ListAudit, auditapi.ListAuditInput{})
		return err == nil && strings.Contains(fmt.Sprint(log), "message "+id+", live true, outcome done")
	})

	n.Apply("kind: monitoring\nname: main\nspec: {messages: {content: none}}")
	_, _ = n.API.Invoke(t.Context(), "shop.save", []byte(`{"n":2}`), "")
	edited := api.NewPackage("shop", map[string][]byte{"shop.ts": []byte(shopCode(`ctx.conn.sql("nodb"); ctx.conn.sql("bank"); ctx.conn.http("bank");`))})
	_, err := n.API.Call(t.Context(), trialapi.TryPackage, wire.WithBody(trialapi.TrialRequest{Package: edited, Message: awaitListed(t, n, messageapi.MessageQuery{Unresolved: true}, 2)[0].ID}))
	if err == nil || !strings.Contains(err.Error(), "its input was not stored") {
		t.Errorf("without a stored input: %v", err)
	}
	checked, err := n.API.List(t.Context(), serviceapi.CheckPackages, wire.WithBody(serviceapi.CheckRequest{Packages: []api.Package{edited}}))
	if err != nil || len(checked[0].Warnings) != 2 || !checked[0].OK || !strings.Contains(fmt.Sprint(checked[0].Warnings), `"bank" has type http`) {
		t.Errorf("a missing connection and one of the wrong type: %+v, %v", checked, err)
	}
}

func TestTrialOfPython(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	code := func(body string) string {
		return "import signalbox\n@signalbox.service(\"shop.save\")\ndef save(ctx, order):\n    " + body + "\n"
	}
	n := startWithPython(t, "shop", code(`return order["missing"]`))
	_, _ = n.API.Invoke(t.Context(), "shop.save", []byte(`{"n":7}`), "") // it fails
	id := awaitListed(t, n, messageapi.MessageQuery{Unresolved: true}, 1)[0].ID
	got, err := n.API.Call(t.Context(), trialapi.TryPackage, wire.WithBody(trialapi.TrialRequest{Package: pythonPackage("shop", code(`return order["n"]`)), Message: id}))
	if err != nil || got.Outcome != "done" || got.Output.Text != "7" {
		t.Errorf("the fix: %+v, %v", got, err)
	}
	got, err = n.API.Call(t.Context(), trialapi.TryPackage, wire.WithBody(trialapi.TrialRequest{Package: pythonPackage("shop", code("pass\n    return 1 / 0")), Message: id}))
	if err != nil || got.Outcome != "failed" || got.Place != "shop.py:5" {
		t.Errorf("a new error: %+v, %v", got, err)
	}
	if _, err := n.API.Invoke(t.Context(), "shop.save", []byte(`{"missing":1}`), ""); err != nil {
		t.Errorf("the deployed version after the trials: %v", err)
	}
}
