package released_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/node/wire/stateapi"
	"signalbox.internal/node/wire/workflowapi"
)

// The checks in this file continue the work that the package flow left unfinished. Its services
// append what they do to the keys flow:*.

// markFixed removes the cause of the released failures.
func markFixed(t *testing.T, n *nodetest.Node) {
	t.Helper()
	_, err := n.API.Call(t.Context(), stateapi.PutKeyValue, stateapi.PutKeyValueInput{Key: "keep:fixed", Body: stateapi.SetKeyValue{Value: json.RawMessage("true")}})
	must(t, err)
}

func actOnRun(t *testing.T, n *nodetest.Node, action, workflow, id string, in workflowapi.WorkflowAction) {
	t.Helper()
	in.Runs = []workflowapi.WorkflowRunRef{{Workflow: workflow, ID: id}}
	outcomes, err := n.API.ActOnWorkflowRuns(t.Context(), action, in)
	if err != nil || len(outcomes) != 1 || !outcomes[0].Changed {
		t.Fatalf("%s of run %s returned %+v, %v", action, id, outcomes, err)
	}
}

// awaitRun waits until a run has a state, and returns the run.
func awaitRun(t *testing.T, n *nodetest.Node, workflow, id, state string) (run workflowapi.WorkflowRunDetail) {
	t.Helper()
	testkit.Succeeds(t, func() (err error) {
		run, err = n.API.Call(t.Context(), workflowapi.ShowWorkflowRun, workflowapi.ShowWorkflowRunInput{Workflow: workflow, ID: id})
		if err == nil && run.State != state {
			return fmt.Errorf("run %s is %+v, want %s", id, run.WorkflowRun, state)
		}
		return err
	})
	return run
}

func awaitResult(t *testing.T, n *nodetest.Node, workflow, id, want string) {
	t.Helper()
	if got := awaitRun(t, n, workflow, id, "done").Result; string(got) != want {
		t.Errorf("the result of run %s is %s, want %s", id, got, want)
	}
}

// resumeRuns resumes the unfinished runs, which a restore has paused.
func resumeRuns(t *testing.T, n *nodetest.Node) {
	t.Helper()
	for workflow, ids := range map[string][]string{"flow.order": {"w1", "w2", "p1", "u1"}, "flowpy.order": {"y1"}} {
		for _, id := range ids {
			resumeRun(t, n, workflow, id)
		}
	}
}

func resumeRun(t *testing.T, n *nodetest.Node, workflow, id string) {
	t.Helper()
	awaitRun(t, n, workflow, id, "paused")
	actOnRun(t, n, workflowapi.RunResume, workflow, id, workflowapi.WorkflowAction{Confirm: new(false)})
}

// checkFinishedRun reads the run that was done, and that expires.
func checkFinishedRun(t *testing.T, n *nodetest.Node) {
	t.Helper()
	awaitResult(t, n, "flow.order", "d1", `{"held":"reserve d1","paid":"charge d1","note":"early"}`)
}

// checkWorkflows finishes the open runs. They started on the previous version of flow.order, whose
// result has no field version.
func checkWorkflows(t *testing.T, n *nodetest.Node) {
	t.Helper()
	markFixed(t, n)
	for id, reason := range map[string]string{"p1": workflowapi.ParkedStepFailed, "u1": workflowapi.ParkedUnknown} {
		if run := awaitRun(t, n, "flow.order", id, "parked"); run.Reason != reason || run.Step != "charge" {
			t.Errorf("run %s is %+v, want %s at the step charge", id, run.WorkflowRun, reason)
		}
	}
	actOnRun(t, n, workflowapi.RunSignal, "flow.order", "w1", workflowapi.WorkflowAction{Signal: "approved", Data: json.RawMessage(`"late"`)})
	actOnRun(t, n, workflowapi.RunSignal, "flow.order", "w2", workflowapi.WorkflowAction{Signal: "rejected"})
	actOnRun(t, n, workflowapi.RunSignal, "flowpy.order", "y1", workflowapi.WorkflowAction{Signal: "approved"})
	actOnRun(t, n, workflowapi.RunRetry, "flow.order", "p1", workflowapi.WorkflowAction{})
	settle(t, n, "flow.step", `"settled"`)

	awaitResult(t, n, "flow.order", "w1", `{"held":"reserve w1","paid":"charge w1","note":"late"}`)
	awaitResult(t, n, "flowpy.order", "y1", `["reserve y1","charge y1"]`)
	awaitRun(t, n, "flow.order", "w2", "failed")
	awaitRun(t, n, "flow.order", "p1", "done")
	if got := awaitRun(t, n, "flow.order", "u1", "done").Result; !strings.Contains(string(got), `"paid":"settled"`) {
		t.Errorf("the result of run u1 is %s, want the settled payment", got)
	}
	for id, steps := range map[string]string{
		"w1": `["reserve","charge"]`, "w2": `["reserve","undo reserve w2"]`, "y1": `["reserve","charge"]`,
		"p1": `["reserve","charge"]`, "u1": `["reserve"]`,
	} {
		awaitKey(t, n, "flow:"+id, steps)
	}
}

// settle records that the operation of a service with an unknown outcome has happened.
func settle(t *testing.T, n *nodetest.Node, service, result string) {
	t.Helper()
	lost, err := n.API.Call(t.Context(), outcomeapi.ListOnce, outcomeapi.ListOnceInput{Lost: true, Service: service})
	if err != nil || len(lost.Items) != 1 {
		t.Fatalf("the unknown outcomes of %s are %+v, %v, want one", service, lost.Items, err)
	}
	decided, err := n.API.Call(t.Context(), outcomeapi.SettleOnce, wire.WithBody(outcomeapi.OnceDecision{Key: lost.Items[0].Key, Result: json.RawMessage(result)}))
	if err != nil || slices.ContainsFunc(kittest.SendRestored(t, n.API, decided.Resent), func(r messageapi.Resent) bool { return r.Outcome != "done" }) {
		t.Fatalf("settling the outcome of %s returned %+v, %v", service, decided, err)
	}
}

// checkOutcomes settles the payment and the device write, which resends their dead letters. There is no
// device, so flow.dose succeeds only if it does not write again.
func checkOutcomes(t *testing.T, n *nodetest.Node) {
	t.Helper()
	settle(t, n, "flow.pay", `"ch_7"`)
	awaitKey(t, n, "flow:paid", `["ch_7"]`)

	disable := enable(t, n, "outgoing", "keep.meters", `"type":"modbus"`, `"type":"modbus","ping_every":"0s"`)
	defer disable()
	awaitLatestRevision(t, n)
	settle(t, n, "flow.dose", "")
	awaitKey(t, n, "flow:dosed", "[5]")
}

// checkTopics delivers the backlog of the partitioned channel, and the HL7 message with its layout.
func checkTopics(t *testing.T, n *nodetest.Node) {
	t.Helper()
	defer enable(t, n, "channel", "keep.parts")()
	defer enable(t, n, "channel", "keep.relay")()
	for _, key := range []string{"a", "b", "c", "d"} {
		awaitKey(t, n, "flow:part:"+key, "[1,2,3]")
	}
	const message = "MSH|^~\\&|A|B|C|D|20270101||ADT^A01|7|P|2.5||\rPID|1||4711||Doe\\X0D0A\\^^||\r"
	awaitKey(t, n, "flow:hl7", strconv.Quote(base64.StdEncoding.EncodeToString([]byte(message))))
}

// checkReadings delivers the disk buffer of the Modbus channel, which is not in a backup.
func checkReadings(t *testing.T, n *nodetest.Node) {
	t.Helper()
	markFixed(t, n)
	defer enable(t, n, "channel", "keep.meter")()
	awaitKey(t, n, "flow:readings", "[0.5,1,1.5,2,2.5]")
}

// checkSecret reads and uses the secret that is granted to the package.
func checkSecret(t *testing.T, n *nodetest.Node) {
	t.Helper()
	const want = `["kept-token","1522e07b"]`
	if got, err := n.API.Invoke(t.Context(), "flow.sign", nil, ""); err != nil || strings.TrimSpace(string(got.Body)) != want {
		t.Errorf("flow.sign returned %s, %v, want %s", got.Body, err, want)
	}
}

// checkWebhook repeats the released delivery, and sends new ones with the current and the previous secret.
func checkWebhook(t *testing.T, n *nodetest.Node) {
	t.Helper()
	deliver := func(number int, secret string, status int, response string) {
		t.Helper()
		body := fmt.Sprintf(`{"n":%d}`, number)
		signature := hmac.New(sha256.New, []byte(secret))
		signature.Write([]byte(body))
		expect(t, n, "POST /keep/hook", body, status, response,
			"X-GitHub-Delivery", fmt.Sprint("d-", number), "X-Hub-Signature-256", fmt.Sprintf("sha256=%x", signature.Sum(nil)))
	}
	deliver(1, "kept-secret", http.StatusAccepted, `"duplicate":true`)
	deliver(2, "wrong-secret", http.StatusUnauthorized, "")
	deliver(3, "kept-secret", http.StatusAccepted, "")
	awaitKey(t, n, "flow:hook", "[1,3]")
	deliver(4, "older-secret", http.StatusAccepted, "")
	awaitKey(t, n, "flow:hook", "[1,3,4]")
}

// checkFlow continues the samples that both a data directory and a backup contain.
func checkFlow(t *testing.T, n *nodetest.Node, release string) {
	t.Helper()
	checkFinishedRun(t, n)
	checkWorkflows(t, n)
	checkOutcomes(t, n)
	checkTopics(t, n)
	checkSecret(t, n)
	checkWebhook(t, n)
	checkPromotion(t, n, release)
	checkIntegration(t, n)
	checkSettings(t, n)
}
