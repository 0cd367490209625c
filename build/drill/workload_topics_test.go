//go:build linux

package drill_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/topicapi"
)

// topicsWorkload publishes the id of each operation under one of a few keys, and a subscription
// reports each message to the partner.
type topicsWorkload struct {
	ledger
	partner partner
}

const topicsChannel = `kind: channel
name: topics.deliver
spec: {transport: topic, topic: {name: drill}, service: topics.deliver, max_in_flight: 4, attempts: 1000, backoff: 100ms}
`

func (w *topicsWorkload) setup(c *cluster) fixture {
	w.partner.listen(c, "/topics", 20*time.Millisecond)
	return fixture{every: 200 * time.Millisecond, routes: []string{"topics.publish"}, definitions: topicsChannel, code: `
export const publish = service({ name: "topics.publish", handle: (ctx, { id, key }) => void ctx.publish("drill", { id, key }, { key }) });
export const deliver = service({ name: "topics.deliver", handle: (ctx, { id, key }) =>
  void ctx.conn.http("partner").post("/topics", { json: { id, key, token: ctx.message.id, attempt: ctx.message.attempt } }) });`}
}

func (w *topicsWorkload) step(ctx context.Context, n *node) {
	w.record(n, func(op *operation) error {
		op.key = fmt.Sprint("k", op.id%4)
		return n.call(ctx, "topics.publish", map[string]any{"id": op.id, "key": op.key}, nil)
	})
}

// progress also requires that the subscription is being consumed, by any node.
func (w *topicsWorkload) progress(n *node, since time.Time) error {
	if !w.partner.received(since, func(d delivery) bool { return d.begin.After(since) }) {
		return fmt.Errorf("no message was delivered since %s", since.Format(clock))
	}
	return w.ledger.progress(n, since)
}

func (w *topicsWorkload) verify(t *testing.T, c *cluster, f findings) {
	await(t, "an empty backlog", func() error {
		all, err := c.nodes[0].admin.List(t.Context(), topicapi.ListSubscriptions, wire.None{})
		if err == nil && (len(all) != 1 || all[0].Depth != 0) {
			err = fmt.Errorf("the subscriptions are %+v", all)
		}
		return err
	})
	deliveries := groupBy(w.partner.deliveries(), func(d delivery) int64 { return d.ID })
	ops := c.odbLoss.excuse(w.operations())
	f.checkNoneFailed(c, ops)
	for _, op := range ops {
		got := deliveries[op.id]
		switch code := codeOf(op.err); {
		case len(got) == 0 && op.outcome == confirmed:
			f.add("confirmed message lost", "%v", op)
		case len(got) > 0 && (op.outcome == failed || code == "topic.unavailable" || code == "topic.full"):
			f.add("rejected message delivered", "%v", op)
		case slices.ContainsFunc(got, func(d delivery) bool { return d.Token != got[0].Token }):
			f.add("message ID changed", "%v", got)
		}
	}
	delivered := slices.DeleteFunc(only(ops, confirmed), func(op operation) bool { return deliveries[op.id] == nil })
	for _, sameKey := range groupBy(delivered, operationKey) {
		for i, earlier := range sameKey { // ordered by end
			for _, later := range sameKey[i+1:] {
				if later.begin.After(earlier.end) && deliveries[later.id][0].begin.Before(deliveries[earlier.id][0].end) {
					f.add("message overtook its predecessor", "%v before %v", deliveries[later.id], deliveries[earlier.id])
				}
			}
		}
	}
	t.Logf("%d messages delivered, %d duplicates", len(deliveries), len(w.partner.deliveries())-len(deliveries))
}
