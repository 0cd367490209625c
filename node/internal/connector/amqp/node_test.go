package amqp_test

import (
	"fmt"
	"testing"

	amqp091 "github.com/rabbitmq/amqp091-go"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
)

const forwarder = `import { service } from "@signalbox/sdk";
export const forward = service({ name: "forward", handle(ctx, json: unknown) { ctx.conn.amqp("target").publish({ json }); } });`

// Consumer timeouts use up a queue's delivery limit while its messages wait for a connection.
func TestLongWaitLosesNoMessage(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	testkit.NoRerun(t)
	r, out := rabbit(t), newPeer(t).declare(nil)
	in := newPeer(t).declare(amqp091.Table{"x-queue-type": "quorum", "x-delivery-limit": int64(4)})
	r.Eval(t, `application:set_env(rabbit, consumer_timeout, 2000)`)
	defer r.Eval(t, `application:set_env(rabbit, consumer_timeout, 1800000)`)
	n := nodetest.Start(t, nodetest.Options{})
	apply := func(kind, name string, s spec) { n.Apply(text(spec{"kind": kind, "name": name, "spec": s})) }
	target := func(port int) {
		apply("outgoing", "target", connectionSpec(r, spec{"port": port, "amqp": spec{"routing_key": out.queue}}))
	}
	apply("outgoing", "broker", connectionSpec(r, nil))
	target(testkit.Port(t))
	n.Deploy("forwarder", forwarder)
	in.send(amqp091.Publishing{Body: []byte("1")}, amqp091.Publishing{Body: []byte("2")}, amqp091.Publishing{Body: []byte("3")})
	apply("channel", "in", spec{
		"transport": "amqp", "connection": "broker", "service": "forward", "amqp": spec{"queue": in.queue, "prefetch": 3, "delivery_limit": 4},
	})
	unresolved := messageapi.MessageQuery{Unresolved: true}
	testkit.Succeeds(t, func() error {
		page, err := n.API.Call(t.Context(), messageapi.ListMessages, unresolved)
		if err == nil && len(page.Items) != 3 {
			err = fmt.Errorf("%d dead letters, want 3", len(page.Items))
		}
		return err
	})
	target(r.Port)
	testkit.Eventually(t, "the dead letters are resent", func() bool {
		must(n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{Query: &unresolved})))(t)
		return out.depth() >= 3
	})
	got := map[string]bool{}
	for range 3 {
		got[string(out.get(true).Body)] = true
	}
	if len(got) != 3 || out.depth() != 0 {
		t.Errorf("got %v and %d more, want each message once", got, out.depth())
	}
}
