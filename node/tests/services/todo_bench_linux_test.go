package services_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/todoapi"
)

const backlogSize = 10_000

// The service lose leaves an unknown outcome, and completes its message.
const backlogCode = `import { service, workflow } from "@signalbox/sdk";
export const ask = workflow({ name: "ask", id: (o) => o.id, run: (w) => w.wait("approved", { timeout: "3d", ask: "Approve?" }) });
export const lose = service({ name: "lose", handle(ctx, o: any) {
  try {
    ctx.once(o.id, () => { ctx.conn.http("partner").post("/"); throw new Error("after the effect"); });
  } catch {}
} });`

const backlogIntegration = `version: 1
name: stock
source:
  channel: {transport: file, connection: inbox, file: {pattern: "*.csv"}}
  format: csv
targets:
  - {name: api, connection: partner, http: {method: POST, path: /}, fields: [{to: json.qty, value: Qty, type: integer}]}
`

// The few approvals are the oldest waiting runs, which is the most expensive position for the list.
func TestTodoWithLargeBacklogs(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	nodes, batch := startCluster(t, 1, ""), load{runs: 2000, clients: 128}
	n := nodes[0]
	deployBacklog(t, n)
	load{runs: 10, clients: 1}.execute(t, n, "ask")
	for added := 0; added < *waitingRuns; added += batch.runs {
		batch.execute(t, n, "wait")
	}
	load{runs: backlogSize, clients: 16}.send(t, n.Traffic+"/lose")
	list := func() error {
		got, err := n.API.Call(t.Context(), todoapi.ListTodo, wire.None{})
		counts := map[string]int64{}
		for _, item := range got.Items {
			counts[item.Kind] += item.Count
		}
		if err == nil && (counts[todoapi.KindApproval] != 10 || counts[todoapi.KindOutcome] != backlogSize || counts[todoapi.KindRejectedRecords] != backlogSize) {
			err = fmt.Errorf("the list counts %v, with the gaps %v", counts, got.Incomplete)
		}
		return err
	}
	testkit.Succeeds(t, list)
	testkit.Report(t, testkit.Measured("an idle node's share of a core", idleUsage(t, nodes)[0].cpu, "%").Under(2))
	var took []time.Duration
	for range 9 {
		began := time.Now()
		kittest.Check(t, list())
		took = append(took, time.Since(began))
	}
	testkit.Report(t, testkit.Took("the to-do list", testkit.Median(took)).Under(0.3))
}

// deployBacklog deploys the code, and an integration that rejects all but one record of its file.
func deployBacklog(t *testing.T, n *nodetest.Box) {
	t.Helper()
	partner := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(partner.Close)
	folder, inbox := filepath.Join(t.TempDir(), "stock"), filepath.Join(n.Dir, "files", "inbox")
	kittest.Check(t, os.MkdirAll(inbox, 0o700))
	kittest.Check(t, os.Mkdir(folder, 0o700))
	kittest.Check(t, os.WriteFile(filepath.Join(folder, "integration.yaml"), []byte(backlogIntegration), 0o600))
	kittest.Check(t, os.WriteFile(filepath.Join(inbox, "a.csv"), []byte("SKU,Qty\na,1\n"+strings.Repeat("b,many\n", backlogSize)), 0o600))
	_, err := n.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{api.NewPackage("backlog", map[string][]byte{"main.ts": []byte(backlogCode)})}}))
	kittest.Check(t, err)
	text := fmt.Sprintf(`{kind: outgoing, name: partner, spec: {allow: [127.0.0.0/8], url: %q}}
---
{kind: outgoing, name: inbox, spec: {type: folder, folder: {root: inbox}}}
---
{kind: channel, name: ask, spec: {method: POST, path: /ask, service: ask}}
---
{kind: channel, name: lose, spec: {method: POST, path: /lose, service: lose}}`, partner.URL)
	_, err = n.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "backlog.yaml", Text: text}}}))
	kittest.Check(t, err)
	for _, args := range [][]string{{"generate", folder}, {"deploy", folder, "--wait"}, {"apply", "-f", filepath.Join(folder, "definitions.yaml")}} {
		if out, err := exec.CommandContext(t.Context(), kittest.Binary(t), append(args, "--dir", n.Dir)...).CombinedOutput(); err != nil {
			t.Fatalf("signalbox %q: %v\n%s", args, err, out)
		}
	}
}
