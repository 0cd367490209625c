package released_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/rehearsalapi"
	"signalbox.internal/node/wire/workflowapi"
)

// The checks in this file continue the work of the packages family and desk.

// checkChildRuns approves the second child of the run f1. The first has finished, and must not pay again.
func checkChildRuns(t *testing.T, n *nodetest.Node, v variant) {
	t.Helper()
	open, err := n.API.Call(t.Context(), workflowapi.ListWorkflowRuns, workflowapi.ListWorkflowRunsInput{Workflow: "family.line", State: "open"})
	if err != nil || len(open.Items) != 1 {
		t.Fatalf("the open children are %+v, %v, want one", open.Items, err)
	}
	child := open.Items[0].ID
	if v.file == backupFile {
		resumeRun(t, n, "family.line", child)
		resumeRun(t, n, "family.payout", "f1")
	}
	awaitRun(t, n, "family.line", child, "waiting")
	actOnRun(t, n, workflowapi.RunSignal, "family.line", child, workflowapi.WorkflowAction{Signal: "approved"})
	const steps = `["pay A","pay B","close f1"]`
	awaitResult(t, n, "family.payout", "f1", steps)
	awaitKey(t, n, "family:done", steps)
}

// checkToolCall repeats the released MCP call, which returns its stored result, and makes a new one.
func checkToolCall(t *testing.T, n *nodetest.Node) {
	t.Helper()
	for call := range slices.Chunk([]string{"r-1", `{"number":1}`, "r-2", `{"number":2}`}, 2) {
		message := channelapi.ChannelMessage{
			Tool:    "desk_ticket",
			Content: fmt.Appendf(nil, `{"text":"no toner","request_id":%q}`, call[0]),
			Headers: map[string]string{"X-Keep": "key-0123456789abcdef"},
		}
		sent, err := n.API.Call(t.Context(), channelapi.SendMessage, wire.WithNameAndBody("keep.agents", message))
		if err != nil || sent.Tool == nil || sent.Tool.Text != call[1] {
			t.Errorf("the call %s returned %s, %v, want %s", call[0], sent.Response, err, call[1])
		}
	}
	awaitKey(t, n, "desk:tickets", "2")
}

// checkConsent uses the released refresh token once. A new token_url would end the consent, so the partner is its proxy.
func checkConsent(t *testing.T, n *nodetest.Node, p *partner) {
	t.Helper()
	update(t, n, "security", "keep-consent", object{"proxy": object{"url": p.url}})
	update(t, n, "outgoing", "keep.office", object{"enabled": true, "url": p.url})
	const want = `{"token":"Bearer next-access"}`
	for range 2 {
		if got, err := n.API.Invoke(t.Context(), "desk.me", nil, ""); err != nil || strings.TrimSpace(string(got.Body)) != want {
			t.Errorf("desk.me returned %s, %v, want %s", got.Body, err, want)
		}
	}
	p.expect(t, "/token ", "kept-refresh")
}

// checkPartnerMetrics makes a call fail. Call it after [checkConsent], which requests a token.
func checkPartnerMetrics(t *testing.T, n *nodetest.Node) {
	t.Helper()
	update(t, n, "outgoing", "keep.office", object{"url": "http://" + testkit.Address(t)})
	if got, err := n.API.Invoke(t.Context(), "desk.me", nil, ""); err == nil {
		t.Errorf("desk.me returned %s without its partner", got.Body)
	}
	checkMetric(t, n, partnerMetrics...)
}

// checkRehearsal rehearses a discount on the samples of keep.quote, whose quantities are 1, 2 and 30.
func checkRehearsal(t *testing.T, n *nodetest.Node, release string) {
	t.Helper()
	files := readTree(t, release, "testdata", "desk")
	files["desk.ts"] = bytes.Replace(files["desk.ts"], []byte("* 5"), []byte("* (order.quantity > 10 ? 4 : 5)"), 1)
	request := rehearsalapi.Request{Packages: []api.Package{api.NewPackage("desk", files)}}
	r, err := n.API.Call(t.Context(), rehearsalapi.StartRehearsal, wire.WithBody(request))
	must(t, err)
	id := rehearsalapi.IDInput{ID: r.ID}
	testkit.Eventually(t, "the rehearsal has finished", func() bool {
		r, err = n.API.Call(t.Context(), rehearsalapi.ShowRehearsal, id)
		return err == nil && r.State == rehearsalapi.Finished
	})
	if r.Counts != (rehearsalapi.Counts{Equal: 2, Different: 1}) || len(r.Differences) != 1 {
		t.Fatalf("the rehearsal is %+v, want two equal samples and a different one", r)
	}
	if example := r.Differences[0].Example; string(example.Before) != "150" || string(example.After) != "120" {
		t.Errorf("the total changes from %s to %s, want 150 and 120", example.Before, example.After)
	}
}
