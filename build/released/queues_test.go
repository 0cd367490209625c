package released_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/alertapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/stateapi"
	"signalbox.internal/node/wire/topicapi"
)

// hasPackage reports whether a release has the sources of this package in its testdata.
func hasPackage(release, name string) bool {
	_, err := os.Stat(filepath.Join(release, "testdata", name))
	return err == nil
}

func awaitKey(t *testing.T, n *nodetest.Node, key, want string) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		got, err := n.API.Call(t.Context(), stateapi.ShowKeyValue, stateapi.Key{Key: key})
		if err == nil && string(got.Value) != want {
			return fmt.Errorf("%s is %s, want %s", key, got.Value, want)
		}
		return err
	})
}

// checkQueues delivers the released backlog and dead letter. It adds two revisions.
func checkQueues(t *testing.T, n *nodetest.Node) {
	t.Helper()
	disable := enable(t, n, "channel", "keep.waiting")
	awaitKey(t, n, "queue:keep.waiting", "[1,2,3]")
	if _, err := n.API.Call(t.Context(), topicapi.PublishOp, wire.WithNameAndBody("keep-orders", topicapi.Publish{Body: json.RawMessage(`{"n":4}`)})); err != nil {
		t.Fatal(err)
	}
	awaitKey(t, n, "queue:keep.waiting", "[1,2,3,4]")
	disable()

	markFixed(t, n)
	dead, err := n.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Channel: "keep.dead", Unresolved: true})
	if err != nil || len(dead.Items) != 1 {
		t.Fatalf("the dead letters are %+v, %v, want one", dead.Items, err)
	}
	resent, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{dead.Items[0].ID}, OverwriteNewer: n.Name == restoredNode}))
	if err != nil || len(resent.Items) != 1 || resent.Items[0].Outcome != "done" {
		t.Errorf("resend returned %+v, %v", resent.Items, err)
	}
}

// checkPosition expects the SQL channel to deliver only the row that checkServices has added.
func checkPosition(t *testing.T, n *nodetest.Node) {
	t.Helper()
	awaitKey(t, n, "queue:keep.poll", `["a1","new"]`)
}

// checkMute finds the released mute.
func checkMute(t *testing.T, n *nodetest.Node) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		alerts, err := n.API.Call(t.Context(), alertapi.ListAlerts, wire.None{})
		if err == nil && len(alerts.Mutes) != 1 {
			return fmt.Errorf("the mutes are %+v, want one", alerts.Mutes)
		}
		return err
	})
}

// checkPython calls the released native service and the Zato service.
func checkPython(t *testing.T, n *nodetest.Node) {
	t.Helper()
	for call := range slices.Chunk([]string{"keeppy.total", `{"price":"2.50","quantity":3}`, `"7.50"`, "keeppy.double", `{"text":"ab"}`, `"abab"`}, 3) {
		testkit.Succeeds(t, func() error {
			response, err := n.API.Invoke(t.Context(), call[0], json.RawMessage(call[1]), "")
			if err == nil && !strings.Contains(string(response.Body), call[2]) {
				return fmt.Errorf("%s returned %s, want %s", call[0], response.Body, call[2])
			}
			return err
		})
	}
}
