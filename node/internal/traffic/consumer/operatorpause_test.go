package consumer_test

import (
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb"
)

// The node applies the controls of a rescued ODB between reading a message and calling its service.
func TestAHoldStopsAMessageThatWasJustRead(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		var r *rig
		b, h := &broker{}, &handler{}
		r = run(t, "n", newStore("n"), b, h, "", func(cfg *consumer.Config) {
			cfg.CatchingUp = func() bool {
				snap := connectortest.Snapshot(t, r.specs)
				channel, _ := snap.Get("channel", "orders")
				r.Apply(t.Context(), snap.WithChannelControls(map[string]odb.ChannelControl{channel.ID: {Restored: odb.RestoredChannel{Source: true}}}))
				return false
			}
		})
		pass(time.Second)
		b.publish("", "delivered before the rescue")
		pass(time.Minute)
		r.wantState(channelapi.ChannelPaused, "restored")
		wantList(t, "calls", h.calls())
	})
}
