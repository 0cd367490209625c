package components_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

// awaitHeld waits until the nodes hold these numbers of messages of the only consuming channel.
func awaitHeld(t *testing.T, n *nodetest.Node, want map[string]int) {
	t.Helper()
	nodetest.Eventually(t, func() error {
		all, err := n.API.Call(t.Context(), channelapi.ListConsumers, wire.None{})
		got := map[string]int{}
		for _, c := range all.Channels {
			for _, s := range c.Nodes {
				if held := s.InFlight + s.Waiting; held > 0 {
					got[s.Node] = held
				}
			}
		}
		if err == nil && !maps.Equal(got, want) {
			err = fmt.Errorf("the nodes hold %v, want %v", got, want)
		}
		return err
	})
}

func TestPartitionsSpreadOverNodes(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	testkit.Sequential(t)
	t.Parallel()
	nodes := replicated(t, "bench", nodetest.Options{})
	first := nodes[0]
	const billing = "kind: channel\nname: billing\nspec: {transport: topic, topic: {name: orders, partitions: %d}, nodes: %q, service: t.forward, max_in_flight: 4, backoff: 100ms, attempts: 1000}\n"
	p := deployServices(t, first, fmt.Sprintf(billing, 6, "all"))
	p.failing.Store(true)
	publish := func(i int, key string) {
		nodetest.Eventually(t, func() error {
			_, err := nodes[i%3].API.Call(t.Context(), topicapi.PublishOp, wire.WithNameAndBody("orders", topicapi.Publish{Body: fmt.Appendf(nil, `{"n":%d}`, i), ID: fmt.Sprint(i), Key: key}))
			return err
		})
	}
	rotate := func(r odb.Rotation) {
		nodetest.Eventually(t, func() error {
			_, err := first.API.Call(t.Context(), nodeapi.SetRotationOp, wire.WithNameAndBody("third", nodeapi.SetRotation{Rotation: r}))
			return err
		})
	}
	for i := range 6 { // one per partition
		publish(i, "")
	}
	even := map[string]int{first.Name: 2, "second": 2, "third": 2}
	awaitHeld(t, first, even)
	rotate(odb.Draining)
	awaitHeld(t, first, map[string]int{first.Name: 3, "second": 3})
	rotate(odb.Online)
	awaitHeld(t, first, even)

	const total = 90
	for i := 6; i < total; i++ {
		if i%20 == 0 {
			applyWithRetries(t, first, fmt.Sprintf(billing, []int{3, 1, 5, 2}[i/20-1], "all"))
			p.failing.Store(i < 40)
		}
		publish(i, fmt.Sprint(i%7))
	}
	last := map[string]int{}
	for _, r := range p.await(t, "billing", total) {
		if key := r.Message.Topic.Key; key != "" && r.Input.N < last[key] {
			t.Errorf("message %d followed %d with the key %s", r.Input.N, last[key], key)
		}
		last[r.Message.Topic.Key] = r.Input.N
	}

	for selected, want := range map[string]string{"second,third": "does not accept a list", "one": "has no effect"} {
		nodetest.Eventually(t, func() error {
			out, err := first.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "test.yaml", Text: fmt.Sprintf(billing, 2, selected)}}}))
			if err == nil && !strings.Contains(fmt.Sprint(out.Warnings), want) {
				t.Errorf("nodes=%s has the warnings %q, want %q", selected, out.Warnings, want)
			}
			return err
		})
	}
}
