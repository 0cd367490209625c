package bench

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
)

const topicServices = `import { service } from "@signalbox/sdk";
export const publish = service({ name: "scale.publish", timeout: "2m", handle(ctx, { topic, prefix, count }: any) {
  for (let i = 0; i < count; i++) ctx.publish(topic, { id: prefix + i, pad: "x".repeat(1000) }, { id: prefix + i, key: prefix + i });
} });
export const forward = service({ name: "scale.forward", handle(ctx, { id }: any) { ctx.conn.http("partner").post(id, { json: 1 }); } });
`

const topicDefinitions = `- {kind: outgoing, name: partner, spec: {type: http, url: %q, allow: [127.0.0.0/8]}}
- {kind: channel, name: single, spec: {transport: topic, topic: {name: single}, service: scale.forward, max_in_flight: 16}}
- {kind: channel, name: partitioned, spec: {transport: topic, topic: {name: partitioned, partitions: %d}, service: scale.forward, max_in_flight: 16}}
`

// deliveries is a partner that counts messages, whose IDs are the paths of its requests.
type deliveries struct {
	seen               sync.Map
	distinct, repeated atomic.Int64
}

// ServeHTTP implements http.Handler.
func (d *deliveries) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodPost { // a ping
		return
	}
	if _, seen := d.seen.LoadOrStore(r.URL.Path, true); seen {
		d.repeated.Add(1)
	} else {
		d.distinct.Add(1)
	}
}

// subscribe forwards two topics to the partner: one with a single partition, and one with a partition per node.
func (c *postgresCluster) subscribe(ctx context.Context, partner string) (err error) {
	admin := c.apis[0]
	pkg := api.NewPackage("scale", map[string][]byte{"main.ts": []byte(topicServices)})
	text := fmt.Sprintf(topicDefinitions, partner, len(c.nodes))
	expired := until(ctx, time.Minute, func() bool { // until all members respond and have announced their features
		if _, err = admin.Call(ctx, serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{pkg}})); err == nil {
			_, err = admin.Call(ctx, projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "scale.yaml", Text: text}}}))
		}
		return err == nil
	})
	return errors.Join(expired, err)
}

// topicMessages is large enough that the start of a run does not affect its result.
var topicMessages = flag.Int("topic-messages", 20_000, "messages that the group scale publishes to each topic")

// topicCost is the result of publishing and delivering messages.
type topicCost struct {
	rate       float64 // messages per second
	statements float64 // per message, including the nodes' background work
	batchSize  float64 // messages per transaction that stores some
}

func (c *postgresCluster) measureTopics(ctx context.Context, received *deliveries) error {
	costs := map[string]topicCost{}
	for _, topic := range []string{"single", "partitioned"} {
		cost, err := c.topicCost(ctx, topic, received)
		if err != nil {
			return fmt.Errorf("topic %s: %w", topic, err)
		}
		costs[topic] = cost
	}
	single, partitioned := costs["single"], costs["partitioned"]
	c.statementsPerMessage = single.statements
	c.report(c.measured("topic with a partition per node", partitioned.rate, "/s").Against("one partition", single.rate))
	c.report(c.measured("statements per message with a partition per node", partitioned.statements, "").Against("one partition", single.statements))
	c.report(c.measured("messages per commit with one partition", single.batchSize, ""))
	c.report(c.measured("retries of publishers", float64(c.retries.Load()), ""))
	c.report(c.measured("repeated deliveries", float64(received.repeated.Load()), ""))
	return nil
}

// topicCost measures from the first publication until the partner has each message.
func (c *postgresCluster) topicCost(ctx context.Context, topic string, received *deliveries) (topicCost, error) {
	if _, err := c.db.ExecContext(ctx, "SELECT pg_stat_statements_reset()"); err != nil {
		return topicCost{}, err
	}
	before, began := received.distinct.Load(), time.Now()
	total, err := c.publishOnAllNodes(ctx, topic)
	if err != nil {
		return topicCost{}, err
	}
	if err := until(ctx, 5*time.Minute, func() bool { return received.distinct.Load() == before+total }); err != nil {
		return topicCost{}, fmt.Errorf("%d of %d messages were delivered: %w", received.distinct.Load()-before, total, err)
	}
	seconds := time.Since(began).Seconds()
	const query = `SELECT sum(calls)::float8, sum(calls) FILTER (WHERE query LIKE 'UPDATE odb_queue SET topic%')::float8
		FROM pg_stat_statements`
	var statements, commits float64
	err = c.db.QueryRowContext(ctx, query).Scan(&statements, &commits)
	return topicCost{float64(total) / seconds, statements / float64(total), float64(total) / commits}, err
}

// publishOnAllNodes returns the number of messages.
func (c *postgresCluster) publishOnAllNodes(ctx context.Context, topic string) (int64, error) {
	const publishers, perCall = 48, 100
	each := (*topicMessages + publishers - 1) / publishers
	if c.short {
		each = 2
	}
	g, ctx := errgroup.WithContext(ctx)
	for i := range publishers {
		g.Go(func() (err error) {
			for sent := 0; sent < each && err == nil; sent += perCall {
				input := fmt.Appendf(nil, `{"topic":%q,"prefix":"/%s-%d-%d-","count":%d}`, topic, topic, i, sent, min(perCall, each-sent))
				err = c.invokePublisher(ctx, c.apis[i%len(c.apis)], input)
			}
			return err
		})
	}
	return int64(publishers * each), g.Wait()
}

// invokePublisher uses the admin API, because the balancer would move publishers between the busy nodes.
func (c *postgresCluster) invokePublisher(ctx context.Context, api *client.Client, input []byte) (err error) {
	for range 3 { // the wait for the queue's row lock can time out; the IDs make a retry safe
		if _, err = api.Invoke(ctx, "scale.publish", input, ""); err == nil {
			return nil
		}
		c.retries.Add(1)
	}
	return err
}
