package amqp_test

import (
	"testing"

	amqp091 "github.com/rabbitmq/amqp091-go"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/connectortest"
)

func TestVanishedTopology(t *testing.T) {
	t.Parallel()
	deleteQueue := func(p *peer) { must(p.QueueDelete(p.queue, false, false, false))(p.t) }
	deleteExchange := func(p *peer) { check(p.t, p.ExchangeDelete(p.queue, false, false)) }
	unbind := func(p *peer) { check(p.t, p.QueueUnbind(p.queue, p.queue, p.queue, nil)) }
	for name, tc := range map[string]struct {
		remove            func(*peer)
		running, upgraded bool
		gap               string
	}{
		"nothing":                {remove: func(*peer) {}},
		"queue":                  {remove: deleteQueue, gap: "no longer had queue"},
		"queue, before upgrade":  {remove: deleteQueue, upgraded: true, gap: "no longer had queue"},
		"exchange":               {remove: deleteExchange, gap: "no longer had exchange"},
		"exchange, while active": {remove: deleteExchange, running: true, gap: "no longer had exchange"},
		"binding, while active":  {remove: unbind, running: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p, state := newPeer(t), new(connectortest.ChannelState)
			channel := spec{"amqp": spec{"queue": p.queue, "declare": true, "exchange": p.queue, "exchange_type": "direct"}}
			s := must(receiveFrom(t, open(t, nil), channel, nil, state))(t)
			if tc.upgraded {
				state = &connectortest.ChannelState{WasUpgraded: true}
			}
			if tc.running {
				tc.remove(p)
				check(t, s.(connector.Prober).Probe(t.Context()))
			} else {
				check(t, s.Close())
				tc.remove(p)
				s = must(receiveFrom(t, open(t, nil), channel, nil, state))(t)
			}
			check(t, p.Publish(p.queue, p.queue, false, false, amqp091.Publishing{Body: []byte("new")}))
			if d := next(t, s); string(d.Body) != "new" {
				t.Errorf("got the message %q, want the new one", d.Body)
			}
			state.WantGap(t, tc.gap)
		})
	}
}
