package protocols_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
)

const mqttOnDisk = "service: plant.send, readings: {buffer: disk}"

// consumingBox waits until one node consumes the channel and the others stand by, and returns that node.
func (s *mqttSite) consumingBox(boxes []*nodetest.Box) (consumer *nodetest.Box) {
	s.t.Helper()
	s.awaitStatus(func(c channelapi.ChannelSummary) bool {
		up := slices.DeleteFunc(slices.Clone(c.Nodes), func(n channelapi.ChannelStatus) bool { return n.State == channelapi.ChannelStandby })
		if len(c.Nodes) != len(boxes) || len(up) != 1 || up[0].State != channelapi.ChannelUp {
			return false
		}
		consumer = boxes[slices.IndexFunc(boxes, func(b *nodetest.Box) bool { return b.Name == up[0].Node })]
		return true
	})
	return consumer
}

// The node is killed long before its regular sync.
func TestMQTTTakeoverRepeatsNoDeliveredMessage(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	boxes := replicatedFleet(t, nodetest.FleetConfig{})
	s := newMQTTSite(t, boxes[0].API)
	s.sent = 1 // a retained message would repeat
	s.numbers = []int{1}
	s.subscribe(mqttOnDisk)
	consumer := s.consumingBox(boxes)
	for range 10 {
		s.publish(1)
		s.awaitNumbers(0)
	}
	consumer.Kill()
	s.admin.API = boxes[(slices.Index(boxes, consumer)+1)%len(boxes)].API
	s.publish(1)
	s.awaitNumbers(1) // the last one may have been in flight
	consumer.Start()
	s.consumingBox(boxes)
	s.awaitBuffered(0)
	s.publish(1)
	s.awaitNumbers(2) // the killed node's buffer then had it too
}

func TestMQTTBacklogStaysInOrderAcrossChanges(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	boxes := replicatedFleet(t, nodetest.FleetConfig{})
	s := newMQTTSite(t, boxes[0].API)
	s.sent = 1 // a retained message would repeat
	s.numbers = []int{1}
	s.subscribe(mqttOnDisk)
	consumer := s.consumingBox(boxes)
	s.uplink.Stop()
	s.publish(3)
	s.awaitBuffered(3)
	const inMemory = "service: plant.send, readings: {buffer: memory}"
	for _, settings := range []string{
		inMemory, inMemory + ", max_body: 3MiB", mqttOnDisk, mqttOnDisk + ", max_body: 3MiB", mqttOnDisk + ", nodes: " + consumer.Name, inMemory,
	} {
		changed := time.Now()
		s.define(settings)
		s.awaitStatus(func(c channelapi.ChannelSummary) bool {
			return !slices.ContainsFunc(c.Nodes, func(n channelapi.ChannelStatus) bool { return n.Since.Before(changed) })
		})
		s.publish(2)
		testkit.Succeeds(t, func() error {
			all, err := s.admin.API.Call(t.Context(), channelapi.ListConsumers, wire.None{})
			if err != nil || slices.ContainsFunc(all.Channels, func(c channelapi.ChannelSummary) bool { return s.hasAllOn(c, consumer.Name) }) {
				return err
			}
			return fmt.Errorf("after %q, the messages are not all on %s: %+v", settings, consumer.Name, all.Channels)
		})
	}
	s.uplink.Start()
	s.awaitNumbers(0)
}

// hasAllOn reports whether all published messages wait in one node's buffer.
func (s *mqttSite) hasAllOn(c channelapi.ChannelSummary, node string) bool {
	return slices.ContainsFunc(c.Nodes, func(n channelapi.ChannelStatus) bool {
		return n.Node == node && n.Backlog != nil && n.Backlog.Messages == int64(s.sent-1)
	})
}
