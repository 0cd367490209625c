package nodetest_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/topicapi"
)

// beforeSecondMark is the last release that announces its features in one mark.
const beforeSecondMark = "e3e864d"

// Both releases recognize their common features, and newer ones wait for the last node, also after
// it has fallen back.
func TestSecondMarkWaitsForEveryNode(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	ctx, older, current := t.Context(), testkit.BinaryOf(t, beforeSecondMark), builder.Binary(t)
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: older, Older: true, Nodes: 2, ODB: "replicated"})
	first, second := f.Boxes[0], f.Boxes[1]
	t.Cleanup(func() {
		if t.Failed() {
			f.TellLogs()
		}
	})
	apply := func(b *nodetest.Box, name, more string) error {
		_, err := b.API.Call(ctx, projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: channelFile(name, more)}))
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
		for i, through := range f.Boxes { // async is announced in the first mark
			nodetest.Eventually(t, func() error { return apply(through, fmt.Sprintf("c%d-%d", restarts, i), "async: true") })
		}
		sameDefinitions(t, first, second)
	}
	backlog := orphanedBacklog(t, first)
	move := func() error {
		moved, err := first.API.Call(ctx, topicapi.MoveSubscription, topicapi.MoveSubscriptionInput{ID: backlog, Body: topicapi.MoveBacklog{Channel: "c1-0"}})
		if err == nil && moved.Messages != 1 {
			t.Fatalf("moved %d messages, want 1", moved.Messages)
		}
		return err
	}
	const paused = "async: true, pause_after: 3"
	create := func(text string) error {
		_, err := first.API.Call(ctx, projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "new.yaml", Text: text}}}))
		return err
	}
	const (
		pubsub     = "{kind: pubsub, name: erp, spec: {topics: [orders]}}"
		userConfig = "{kind: userconfig, name: shop.a, spec: {package: shop, file: a, content: '[a]'}}"
	)
	rejected := func() {
		t.Helper()
		for what, err := range map[string]error{
			"pause_after": apply(first, "paused", paused), "moving stored messages": move(), "pubsub": create(pubsub), "userconfig": create(userConfig),
		} {
			if err == nil || !strings.Contains(err.Error(), what) || !strings.Contains(err.Error(), "not supported by node box2") {
				t.Fatalf("%s in a mixed cluster: %v", what, err)
			}
		}
	}

	restart(first, current)
	rejected()
	if err := apply(second, "paused", paused); err == nil {
		t.Fatal("the older node accepted pause_after")
	}
	restart(second, current)
	restart(second, older) // its second mark remains
	rejected()
	restart(second, current)
	nodetest.Eventually(t, func() error { return apply(second, "paused", paused) })
	nodetest.Eventually(t, move)
	nodetest.Eventually(t, func() error { return create(pubsub + "\n---\n" + userConfig) })
	nodetest.Eventually(t, func() error {
		if id, err := orphanOn(t, second); err != nil || id != "" {
			return errors.Join(err, errors.New("the other replica still has the backlog"))
		}
		return nil
	})
	sameDefinitions(t, first, second)
}

// orphanedBacklog leaves one message without a channel, and returns the ID of its subscription.
func orphanedBacklog(t *testing.T, b *nodetest.Box) (id string) {
	t.Helper()
	apply := func(documents []projectapi.Document) {
		nodetest.Eventually(t, func() error {
			_, err := b.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: documents}))
			return err
		})
	}
	const unconsumed = "{kind: channel, name: source, spec: {transport: topic, topic: {name: t}, service: signalbox.echo, nodes: absent}}"
	apply([]projectapi.Document{{Name: "source.yaml", Text: unconsumed}})
	nodetest.Eventually(t, func() error {
		_, err := b.API.Call(t.Context(), topicapi.PublishOp, wire.WithNameAndBody("t", topicapi.Publish{ID: "once", Body: []byte("1")}))
		return err
	})
	apply(channelFile("source", "status: 200"))
	nodetest.Eventually(t, func() (err error) {
		if id, err = orphanOn(t, b); err == nil && id == "" {
			err = errors.New("no backlog is orphaned")
		}
		return err
	})
	return id
}

func orphanOn(t *testing.T, b *nodetest.Box) (id string, err error) {
	all, err := b.API.List(t.Context(), topicapi.ListSubscriptions, wire.None{})
	for _, s := range all {
		if s.State == "orphaned" && s.Depth > 0 {
			id = s.ID
		}
	}
	return id, err
}
