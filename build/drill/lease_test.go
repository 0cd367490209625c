//go:build linux

package drill_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/topicapi"
)

const leaseService = `
export const update = service({ name: "lease.update", handle(ctx, { n }) {
  const json = { n, channel: ctx.message.source };
  ctx.conn.http("partner").post("/lookup", { json });
  ctx.conn.http("partner").post("/store", { json });
} });`

// slowPartner logs what each channel does. It never responds to a channel's first lookup.
type slowPartner struct {
	mu     sync.Mutex
	events map[string][]string
}

func (p *slowPartner) note(channel, event string) (first bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.events[channel] = append(p.events[channel], event)
	return len(p.events[channel]) == 1
}

func (p *slowPartner) of(channel string) []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.events[channel])
}

func (p *slowPartner) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var in struct {
		N       int
		Channel string
	}
	body, err := io.ReadAll(r.Body) // only then does the server notice a closed connection
	if err != nil || json.Unmarshal(body, &in) != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	if p.note(in.Channel, fmt.Sprint(strings.TrimPrefix(r.URL.Path, "/"), " ", in.N)) {
		<-r.Context().Done()
		p.note(in.Channel, "canceled")
	}
}

// A consumer that is partitioned from its peers, but not from the partner, cancels its call
// before another node starts the same message. Otherwise it would overwrite newer data.
func TestLostLease(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Chaos)
	if !isolated(t) {
		return
	}
	c := newCluster(t, nodetest.NewNet(t, 3), builder.Binary(t), "replicated")
	p := &slowPartner{events: map[string][]string{}}
	c.external.Handle("POST /lookup", p)
	c.external.Handle("POST /store", p)
	c.deploy(newPackage("lease", leaseService))
	c.apply(partnerConnection(c) + `---
kind: channel
name: topic
spec: {transport: topic, topic: {name: updates}, service: lease.update}
---
kind: channel
name: async
spec: {method: POST, path: /async, async: true, service: lease.update}
`)
	c.loseLease(p, "topic", func(n int) error {
		_, err := c.nodes[0].admin.Call(t.Context(), topicapi.PublishOp, wire.WithNameAndBody("updates", topicapi.Publish{Key: "k", Body: fmt.Appendf(nil, `{"n":%d}`, n)}))
		return err
	})
	c.loseLease(p, "async", func(n int) error { return c.nodes[0].call(t.Context(), "async", map[string]int{"n": n}, nil) })
}

func (c *cluster) loseLease(p *slowPartner, channel string, send func(n int) error) {
	for n := range 3 {
		must(c.t, send(n+1))
	}
	consumer := c.find("the consumer of "+channel, c.consumerOf(channel))
	await(c.t, "the first lookup", func() error { return sameEvents(p.of(channel), "lookup 1") })
	for _, peer := range c.others(consumer) {
		c.net.CutOneWay(peer.Index, consumer.Index)
		c.net.CutOneWay(consumer.Index, peer.Index)
	}
	await(c.t, "the takeover", func() error {
		if got := p.of(channel); !slices.Contains(got, "store 3") {
			return fmt.Errorf("the partner saw %q", got)
		}
		return nil
	})
	must(c.t, sameEvents(p.of(channel), "lookup 1", "canceled", "lookup 1", "store 1", "lookup 2", "store 2", "lookup 3", "store 3"))
	c.net.Heal()
	await(c.t, "recovery", c.healthy)
}

// consumerOf returns a function that names the node on which a call of a channel is running.
func (c *cluster) consumerOf(channel string) func(context.Context) (string, error) {
	return func(ctx context.Context) (string, error) {
		all, err := c.nodes[0].admin.Call(ctx, channelapi.ListConsumers, wire.None{})
		for _, sum := range all.Channels {
			for _, s := range sum.Nodes {
				if s.Channel == channel && s.InFlight > 0 {
					return s.Node, nil
				}
			}
		}
		return "", err
	}
}

func sameEvents(got []string, want ...string) error {
	if !slices.Equal(got, want) {
		return fmt.Errorf("the partner saw %q, want %q", got, want)
	}
	return nil
}
