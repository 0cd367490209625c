package nodetest_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
)

const subscriberKeys = 300

const subscriberCode = `import { service } from "@signalbox/sdk";
export const fill = service({
  name: "work.fill",
  handle(ctx, { from, keys }: any) { for (let i = 0; i < keys; i++) ctx.publish("work", { n: from + i }, { key: "k" + i }); },
});
export const work = service({
  name: "work.do",
  handle(ctx, { n }: any) {
    let sum = 0;
    for (let i = 0; i < 100000; i++) sum = (sum * 31 + i) % 65521;
    ctx.conn.http("partner").post("/" + n, { json: sum });
  },
});
`

const subscriberDefinitions = `kind: outgoing
name: partner
spec: {type: http, url: %q, allow: [127.0.0.0/8]}
---
kind: channel
name: work
spec: {transport: topic, topic: {name: work, partitions: %d}, service: work.do, max_in_flight: 2, enabled: %t}
`

// subscriber is a CPU-bound subscription on three nodes, whose partner checks the order of each key.
type subscriber struct {
	*nodetest.Fleet
	url string

	mu   sync.Mutex
	done map[int]bool
}

// newSubscriber returns a disabled subscription with a backlog of perKey messages for each key.
func newSubscriber(t *testing.T, perKey int) *subscriber {
	t.Helper()
	s := &subscriber{done: map[int]bool{}}
	partner := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		n, err := strconv.Atoi(r.URL.Path[1:])
		if err != nil { // a ping
			return
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		s.done[n] = true
		if n >= subscriberKeys && !s.done[n-subscriberKeys] {
			t.Errorf("message %d overtook its predecessor", n)
		}
	}))
	t.Cleanup(partner.Close)
	s.Fleet, s.url = nodetest.NewFleet(t, nodetest.FleetConfig{Binary: builder.Binary(t), Nodes: 3}), partner.URL
	pkg := api.NewPackage("work", map[string][]byte{"main.ts": []byte(subscriberCode)})
	if _, err := s.Boxes[0].API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{pkg}})); err != nil {
		t.Fatal(err)
	}
	s.configure(1, false)
	for i := range perKey {
		if _, err := s.Boxes[0].API.Invoke(t.Context(), "work.fill", fmt.Appendf(nil, `{"from":%d,"keys":%d}`, i*subscriberKeys, subscriberKeys), ""); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

func (s *subscriber) configure(partitions int, enabled bool) {
	s.T.Helper()
	text := fmt.Sprintf(subscriberDefinitions, s.url, partitions, enabled)
	if _, err := s.Boxes[0].API.Call(s.T.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "work.yaml", Text: text}}})); err != nil {
		s.T.Fatal(err)
	}
}

// await returns the number of completed messages once it is at least want.
func (s *subscriber) await(want int) (n int) {
	s.T.Helper()
	nodetest.Eventually(s.T, func() error {
		s.mu.Lock()
		defer s.mu.Unlock()
		if n = len(s.done); n < want {
			return fmt.Errorf("%d messages are completed, want %d", n, want)
		}
		return nil
	})
	return n
}

func TestPartitionsScaleSubscription(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	s := newSubscriber(t, 30)
	boundProcessor(t, s.Boxes)
	rates := map[int][]float64{}
	for _, partitions := range slices.Repeat([]int{1, 3}, 3) {
		s.configure(partitions, true)
		s.await(s.await(0) + 80*partitions) // until the partitions have spread
		before, start := s.await(0), time.Now()
		n := s.await(before+120*partitions) - before
		rates[partitions] = append(rates[partitions], float64(n)/time.Since(start).Seconds())
	}
	one, three := slices.Sorted(slices.Values(rates[1]))[1], slices.Sorted(slices.Values(rates[3]))[1]
	testkit.Report(t, testkit.Measured("a subscription on three nodes", three, "/s").Against("one node", one).AtLeast(2.5))
}

// The count changes while the killed node's leases are still valid.
func TestPartitionsSurviveKill(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	s := newSubscriber(t, 5)
	s.configure(6, true)
	s.await(2 * subscriberKeys)
	s.Boxes[2].Kill()
	s.configure(4, true)
	s.await(3 * subscriberKeys)
	s.Boxes[1].Kill()
	s.await(4 * subscriberKeys)
	s.await(5 * subscriberKeys)
}
