//go:build unix

package integration_test

import (
	"net/http"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
)

func TestNewerInputWinsOnThreeNodes(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	fleet := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: kittest.Binary(t), Nodes: 3, ODB: "replicated", Fixed: true, TestClocks: true})
	fleet.Boxes[1].SetClock(20 * time.Second)
	var sites []*site
	for _, b := range fleet.Boxes {
		info := node.Info{Dir: b.Dir, Control: b.Control, Traffic: b.Traffic, CA: b.CA, Token: b.Token}
		sites = append(sites, siteOf(t, &nodetest.Node{T: t, API: b.API, Info: info}))
	}
	deploy := func(name string, parts ...[]string) *shopAPI {
		shop := sites[0].deployShop(name, append(parts, shopFromRequests())...)
		fleet.Level("the deployment")
		for _, s := range sites {
			s.name = name
		}
		return shop
	}

	// Events take no turns, so a slow one delays no other node.
	shop := deploy("events", shopPosts)
	hasArrived, proceed := shop.hold(t, "A=1")
	var sender sync.WaitGroup
	sender.Go(func() { sites[0].sendPrices(http.StatusOK, "A=1") })
	testkit.Eventually(t, "the first event is under way", hasArrived)
	sites[1].sendPrices(http.StatusOK, "A=2")
	sites[2].sendPrices(http.StatusOK, "A=3")
	proceed()
	sender.Wait()
	sites[0].shopHas(shop, "A=2 A=3 A=1")

	// The request that is under way at the freeze arrives last, so its key must not stay remembered.
	shop = deploy("frozen", shopRemembers, shopPosts)
	hasArrived, proceed = shop.hold(t, "B=1")
	sender.Go(func() { sites[2].sendPrices(http.StatusServiceUnavailable, "A=1", "B=1", "C=1") })
	testkit.Eventually(t, "the second price is under way", hasArrived)
	fleet.Boxes[2].Freeze()
	testkit.Eventually(t, "another node accepts the newer prices", func() bool {
		return sites[0].Do(http.MethodPost, "/frozen", pricesJSON("A=2", "B=2", "C=2"), "Content-Type", "application/json").Status == http.StatusOK
	})
	proceed()
	sites[0].shopHas(shop, "A=1 A=2 B=2 C=2 B=1")
	fleet.Boxes[2].Thaw()
	sender.Wait()
	sites[1].sendPrices(http.StatusOK, "A=2", "B=2", "C=2")
	sites[0].shopHas(shop, "A=1 A=2 B=2 C=2 B=1 B=2")

	// The older request fails on a node whose clock is ahead.
	shop = deploy("clock")
	shop.refuse("A=1", http.StatusInternalServerError)
	sites[1].sendPrices(http.StatusBadGateway, "A=1", "B=1")
	id := sites[1].deadLetter()
	shop.refuse("", 0)
	sites[0].sendPrices(http.StatusOK, "A=2")
	sites[1].resentAs(sites[1].resendOne(client.Resend{IDs: []string{id}}), "refused", 1, true)
	sites[0].shopHas(shop, "A=2 B=1")

	// The sender gives up on a request that waits for its turn, and sends a newer one to another node.
	shop = deploy("abandoned", shopLogs)
	hasArrived, proceed = shop.hold(t, "B=1")
	sender.Go(func() { sites[0].sendPrices(http.StatusOK, "B=1") })
	testkit.Eventually(t, "the first node has the turn", hasArrived)
	sites[2].giveUpOn(sites[2].Node, pricesJSON("A=1"))
	fleet.Boxes[2].Freeze()
	proceed()
	sender.Wait()
	testkit.Eventually(t, "another node accepts the newer price", func() bool {
		return sites[0].Do(http.MethodPost, "/abandoned", pricesJSON("A=2"), "Content-Type", "application/json").Status == http.StatusOK
	})
	fleet.Boxes[2].Thaw()
	sites[2].deadLetter()
	sites[0].shopHas(shop, "B=1 +B=1 A=2 +A=2 +A=1")

	// Its retry is the newest input, and delivers only the rest.
	sites[1].sendPrices(http.StatusOK, "A=1")
	sites[0].shopHas(shop, "B=1 +B=1 A=2 +A=2 +A=1 A=1")
}
