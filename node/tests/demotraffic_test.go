package tests_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/messageapi"
)

func runDemoTraffic(t *testing.T, n *nodetest.Node, payload string) {
	t.Helper()
	run, err := n.API.Call(t.Context(), jobapi.RunJobOp, wire.WithNameAndBody("demo.traffic", jobapi.RunJob{Payload: json.RawMessage(payload)}))
	if err != nil {
		t.Fatal(err)
	}
	testkit.Succeeds(t, func() error {
		r, err := n.API.Call(t.Context(), jobapi.ShowRun, wire.ID{ID: run.ID})
		if err == nil && r.State != "done" {
			return fmt.Errorf("the run is %s: %s", r.State, r.Reason)
		}
		return err
	})
}

// The traffic reaches the channels, survives a restart, and triggers a bug whose documented
// fix lets the failed messages be resent.
func TestDemoTraffic(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	options := nodetest.Options{Dir: filepath.Join(testkit.DataDir(t), "node"), Demo: true}
	n := nodetest.Start(t, options)
	messages := func(q messageapi.MessageQuery) []messageapi.Message {
		list, err := n.API.Call(t.Context(), messageapi.ListMessages, q)
		if err != nil {
			t.Fatal(err)
		}
		return list.Items
	}
	if got := messages(messageapi.MessageQuery{Transport: "http"}); len(got) > 0 {
		t.Fatalf("an untouched demo has the messages %+v", got)
	}

	runDemoTraffic(t, n, `{"seconds": 3600, "outage": false}`)
	for _, channel := range []string{"demo.orders.create", "demo.orders.queued", "demo.rates.convert", "demo.orders.list", "demo.secure.whoami"} {
		testkit.Eventually(t, channel+" handles a message", func() bool {
			return len(messages(messageapi.MessageQuery{Channel: channel, Outcome: []string{"done", "slow"}})) > 0
		})
	}
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	n = nodetest.Start(t, options)
	failed := messageapi.MessageQuery{Service: "demo.returns.create", Unresolved: true}
	testkit.Eventually(t, "a return fails after the restart", func() bool {
		return slices.ContainsFunc(messages(failed), func(m messageapi.Message) bool { return m.At.After(n.Started) })
	})
	runDemoTraffic(t, n, `{"seconds": 0}`)

	source, err := os.ReadFile("../internal/ops/demo/packages/demo-returns/returns.ts")
	if err != nil {
		t.Fatal(err)
	}
	n.Deploy("demo-returns", strings.Replace(string(source), "  damaged:", `  late: { share: "1.00" },`+"\n  damaged:", 1))
	if a := n.Do(http.MethodPost, "/demo/returns", `{"order":"PO-1","reason":"late","amount":"10"}`); a.Status != http.StatusCreated {
		t.Errorf("a late return after the fix: %d %s", a.Status, a.Body)
	}
	testkit.Eventually(t, "all returns are resolved", func() bool {
		var ids []string
		for _, m := range messages(failed) {
			ids = append(ids, m.ID)
		}
		if len(ids) > 0 {
			if _, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: ids})); err != nil {
				t.Fatal(err)
			}
		}
		return len(ids) == 0
	})
}
