package nodetest_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
)

// beforeTopics is the last release without durable messages.
const beforeTopics = "2fbc707d"

// An older release keeps working on an ODB that an upgraded node has opened, until all nodes
// are upgraded and store messages.
func TestDurableMessagesWaitForEveryNode(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	for _, commit := range []string{beforeTopics, beforeFeatures} {
		t.Run(commit, func(t *testing.T) {
			older := testkit.BinaryOf(t, commit)
			for name, dsn := range map[string]string{"shared": "", "replicated": "replicated"} {
				t.Run(name, func(t *testing.T) { upgradeToDurable(t, older, dsn) })
			}
		})
	}
}

func upgradeToDurable(t *testing.T, older, dsn string) {
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: older, Older: true, Nodes: 2, ODB: dsn})
	first, second, current := f.Boxes[0], f.Boxes[1], builder.Binary(t)
	t.Cleanup(func() {
		if t.Failed() {
			f.TellLogs()
		}
	})
	apply := func(b *nodetest.Box, name, more string) error {
		_, err := b.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: channelFile(name, more)}))
		return err
	}
	restarts := 0
	restart := func(b *nodetest.Box, binary string) {
		t.Helper()
		keepAddresses(t, b)
		if err := b.Stop(); err != nil {
			t.Fatal(err)
		}
		f.Upgrade(binary)
		b.Start()
		restarts++
		for i, through := range f.Boxes {
			nodetest.Eventually(t, func() error { return apply(through, fmt.Sprintf("c%d-%d", restarts, i), "status: 201") })
		}
		sameDefinitions(t, first, second)
	}
	restart(first, current)
	if err := apply(first, "queued", "async: true"); err == nil || !strings.Contains(err.Error(), "not supported by node box2") {
		t.Fatalf("an asynchronous channel in a mixed cluster: %v", err)
	}
	restart(second, older)
	restart(first, older) // falls back
	restart(second, current)
	restart(first, current)
	nodetest.Eventually(t, func() error { return apply(first, "queued", "async: true") })
	nodetest.Eventually(t, func() error {
		got, err := nodetest.TryDo(t.Context(), http.MethodPost, second.Traffic+"/queued", `{"a":1}`, "Content-Type", "application/json")
		if err == nil && got.Status != http.StatusAccepted {
			err = fmt.Errorf("the response is %d %s", got.Status, got.Body)
		}
		return err
	})
}
