package integration_test

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
)

// beforeTurns is the last release whose runs overwrite by key without taking turns.
const beforeTurns = "8f45da4"

// priceCluster receives prices of different articles on all its nodes.
type priceCluster struct {
	*site
	binary string
	fleet  *nodetest.Fleet
	sent   atomic.Int64
}

func newPriceCluster(t *testing.T, binary string, nodes int) *priceCluster {
	t.Helper()
	fleet := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: binary, Older: true, Nodes: nodes})
	b := fleet.Boxes[0]
	s := siteOf(t, &nodetest.Node{T: t, API: b.API, Info: node.Info{Dir: b.Dir, Control: b.Control, Traffic: b.Traffic, CA: b.CA, Token: b.Token}})
	return &priceCluster{site: s, binary: binary, fleet: fleet}
}

func (c *priceCluster) deployFeed(name string, parts []string) {
	c.name = name
	c.serve(name+".api", "retries: 0", func(http.ResponseWriter, *http.Request) {})
	text := strings.NewReplacer(slices.Concat(parts, shopFromRequests())...).Replace(c.read("testdata", "shop.yaml"))
	c.deployWith(c.binary, strings.ReplaceAll(text, "NAME", name))
	c.fleet.Level("the deployment")
}

// rate returns the requests per second of twelve senders.
func (c *priceCluster) rate() float64 {
	const senders, period = 12, 3 * time.Second
	sender := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: senders}}
	defer sender.CloseIdleConnections()
	before, start := c.sent.Load(), time.Now()
	var all sync.WaitGroup
	for i := range senders {
		all.Go(func() {
			for time.Since(start) < period && !c.t.Failed() {
				c.sendNext(sender, c.fleet.Boxes[i%len(c.fleet.Boxes)].Traffic)
			}
		})
	}
	all.Wait()
	return float64(c.sent.Load()-before) / time.Since(start).Seconds()
}

func (c *priceCluster) sendNext(sender *http.Client, address string) {
	body := strings.NewReader(pricesJSON(fmt.Sprintf("A%d=1", c.sent.Add(1))))
	request, _ := http.NewRequestWithContext(c.t.Context(), http.MethodPost, address+"/"+c.name, body)
	request.Header.Set("Content-Type", "application/json")
	response, err := sender.Do(request)
	if err != nil {
		c.t.Error(err)
		return
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		c.t.Errorf("%s responded with %d: %s", c.name, response.StatusCode, text)
	}
}

func TestCostOfTurns(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	for _, nodes := range []int{1, 3} {
		t.Run(fmt.Sprint(nodes), func(t *testing.T) {
			former, current := newPriceCluster(t, testkit.BinaryOf(t, beforeTurns), nodes), newPriceCluster(t, kittest.Binary(t), nodes)
			for _, w := range []struct {
				name  string
				parts []string
			}{{"post", shopPosts}, {"put", nil}, {"changed", shopRemembers}} {
				former.deployFeed(w.name, w.parts)
				current.deployFeed(w.name, w.parts)
				now, before := testkit.Medians(5, current.rate, former.rate)
				work := fmt.Sprintf("requests with %s on %d nodes", w.name, nodes)
				testkit.Report(t, testkit.Measured(work, now, "/s").Against(beforeTurns, before).AtLeast(0.4).Target(0.85))
			}
		})
	}
}
