package tests_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb"
)

const backlogServices = `import { service } from "@signalbox/sdk";
export const fill = service({ name: "backlog.fill", handle(ctx) { for (let i = 0; i < 20; i++) ctx.publish("readings", i); } });
export const forward = service({ name: "backlog.forward", handle(ctx, input) { ctx.conn.http("sink").post("/", { json: input }); } });
`

func backlogChannel(enabled bool) string {
	return fmt.Sprintf("kind: channel\nname: readings\nspec: {transport: topic, topic: {name: readings}, service: backlog.forward, enabled: %t}\n", enabled)
}

// rotateAll finishes a rotation and deletes the old keys. It returns how many stored values were
// re-encrypted.
func rotateAll(t *testing.T, n *nodetest.Node) int {
	t.Helper()
	var r keyapi.Rotation
	for !r.Finished {
		var err error
		if r, err = onePart(t.Context(), n.API, r.Key); err != nil || len(r.Failed) > 0 {
			t.Fatalf("rotate: %+v, %v", r, err)
		}
	}
	if done, err := n.API.Call(t.Context(), keyapi.ForgetKeysOp, wire.WithBody(keyapi.ForgetKeys{})); err != nil || !done.Done {
		t.Fatalf("delete the old keys: %+v, %v", done, err)
	}
	return r.Messages
}

// A backlog is delivered completely and in order after a key rotation, a backup, a restore, a
// move to a replicated ODB and another rotation.
func TestBacklogSurvivesMaintenance(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	var mu sync.Mutex
	var got, want []string
	sink := kittest.Serve(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if r.Method == http.MethodPost {
			mu.Lock()
			defer mu.Unlock()
			got = append(got, strings.TrimSpace(string(body)))
		}
	}))
	for i := range 20 {
		want = append(want, strconv.Itoa(i))
	}
	n := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"cluster": "acme", "service_memory": "48MiB"}})
	n.Deploy("backlog", backlogServices)
	n.Apply("kind: outgoing\nname: sink\nspec: {type: http, url: \"" + sink + "\", allow: [127.0.0.0/8]}\n---\n" + backlogChannel(false))
	if a, err := n.API.Invoke(t.Context(), "backlog.fill", json.RawMessage(`{}`), ""); err != nil || a.Status >= 300 {
		t.Fatalf("publish: %s, %v", a.Body, err)
	}
	// With a secret to re-encrypt, the first request of a rotation does not reach the messages.
	n.Apply(manyKeys(1))
	if _, err := onePart(t.Context(), n.API, ""); err != nil {
		t.Fatal(err)
	}
	if _, err := n.API.Call(t.Context(), keyapi.ForgetKeysOp, wire.WithBody(keyapi.ForgetKeys{})); err == nil || !strings.Contains(err.Error(), "messages, dead letters or cursors are still encrypted") {
		t.Fatalf("deleting a key that messages need: %v", err)
	}
	if values := rotateAll(t, n); values != len(want) {
		t.Errorf("%d values were re-encrypted", values)
	}
	file, _ := backUp(t, n)
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}

	n = restoreFrom(t, file, "", &logText{})
	kittest.DeliverRestored(t, n.API)
	if _, err := n.API.CopyODB(t.Context(), "replicated", nil); err != nil {
		t.Fatal(err)
	}
	inUse(t, []*nodetest.Node{n}, "replicated")
	rotateAll(t, n)
	report, err := n.API.Call(t.Context(), placementapi.CheckODB, wire.None{})
	for _, check := range []string{"queues", "message keys"} {
		if !slices.ContainsFunc(report.Findings, func(f odb.Finding) bool { return f.Check == check && f.Level == odb.FindingOK }) {
			t.Errorf("no passed check %q in %+v, %v", check, report.Findings, err)
		}
	}
	n.Apply(backlogChannel(true))
	nodetest.Eventually(t, func() error {
		mu.Lock()
		defer mu.Unlock()
		if !slices.Equal(got, want) {
			return fmt.Errorf("delivered %q", got)
		}
		return nil
	})
}
