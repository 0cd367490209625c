package bench

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/node/admin/client"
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
	api := c.apis[0]
	pkg := client.NewPackage("scale", map[string][]byte{"main.ts": []byte(topicServices)})
	text := fmt.Sprintf(topicDefinitions, partner, len(c.nodes))
	expired := until(ctx, time.Minute, func() bool { // until all members respond and have announced their features
		if _, err = api.Deploy(ctx, client.DeployRequest{Packages: []client.Package{pkg}}); err == nil {
			_, err = api.Apply(ctx, client.ApplyRequest{Documents: []client.Document{{Name: "scale.yaml", Text: text}}})
		}
		return err == nil
	})
	return errors.Join(expired, err)
}

func (c *postgresCluster) measureTopics(ctx context.Context, received *deliveries) error {
	rates := map[string][]float64{}
	for range 3 {
		for _, topic := range []string{"single", "partitioned"} {
			rate, err := c.topicRate(ctx, topic, received)
			if err != nil {
				return fmt.Errorf("topic %s: %w", topic, err)
			}
			rates[topic] = append(rates[topic], rate)
		}
	}
	c.report(c.measured("topic with a partition per node", median(rates["partitioned"]), "/s").Against("one partition", median(rates["single"])))
	c.report(c.measured("retries of publishers", float64(c.retries.Load()), ""))
	c.report(c.measured("repeated deliveries", float64(received.repeated.Load()), ""))
	return nil
}

// topicRate publishes on all nodes, and returns the messages per second until the partner has each of them.
// It uses the admin API, because the balancer would move publishers between the busy nodes.
func (c *postgresCluster) topicRate(ctx context.Context, topic string, received *deliveries) (float64, error) {
	publishers, each := 48, 20
	if c.short {
		each = 2
	}
	before, total, began := received.distinct.Load(), int64(publishers*each), time.Now()
	g, publishing := errgroup.WithContext(ctx)
	for i := range publishers {
		input := fmt.Appendf(nil, `{"topic":%q,"prefix":"/%d-%d-","count":%d}`, topic, before, i, each)
		g.Go(func() (err error) {
			for range 3 { // the wait for the queue's row lock can time out; the IDs make a retry safe
				if _, err = c.apis[i%len(c.apis)].Invoke(publishing, "scale.publish", input, ""); err == nil {
					break
				}
				c.retries.Add(1)
			}
			return err
		})
	}
	if err := g.Wait(); err != nil {
		return 0, err
	}
	if err := until(ctx, time.Minute, func() bool { return received.distinct.Load() == before+total }); err != nil {
		return 0, fmt.Errorf("%d of %d messages were delivered: %w", received.distinct.Load()-before, total, err)
	}
	return float64(total) / time.Since(began).Seconds(), nil
}
