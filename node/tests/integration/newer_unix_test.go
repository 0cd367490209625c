//go:build unix

package integration_test

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

func TestNewerInputWinsOnThreeNodes(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	fleet := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: kittest.Binary(t), Nodes: 3, ODB: "replicated", Fixed: true, TestClocks: true})
	fleet.Boxes[1].SetClock(20 * time.Second)
	sites := sitesOf(t, fleet)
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
	sites[1].resentAs(sites[1].resendOne(messageapi.Resend{IDs: []string{id}}), "refused", 1, true)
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

	// Such a request is still newer than one that has failed before it.
	shop = deploy("late")
	shop.refuse("A=1", http.StatusInternalServerError)
	sites[0].sendPrices(http.StatusBadGateway, "A=1", "C=1")
	id = sites[0].deadLetter()
	hasArrived, proceed = shop.hold(t, "B=1")
	sender.Go(func() { sites[0].sendPrices(http.StatusOK, "B=1") })
	testkit.Eventually(t, "the first node has the turn", hasArrived)
	sites[2].giveUpOn(sites[2].Node, pricesJSON("A=2"))
	proceed()
	sender.Wait()
	sites[0].shopHas(shop, "B=1 A=2")
	sites[0].resentAs(sites[0].resendOne(messageapi.Resend{IDs: []string{id}}), "refused", 1, true)
	sites[0].shopHas(shop, "B=1 A=2 C=1")
}

// The node is killed after it has marked the newer price, and before it has logged the keys of that batch.
func TestResendWaitsForAnInterruptedFile(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.NoRerun(t)
	t.Parallel()
	dir, binary := testkit.DataDir(t), kittest.Binary(t)
	process, s := siteOn(t, binary, dir)
	shop := s.deployShop("killed")
	shop.refuse("A=1", http.StatusUnprocessableEntity)
	s.drop("1.csv", "sku,price\nA,1\nC,1\nD,1\n")
	s.done(2, 0, 1)
	id := s.deadLetter()
	hasArrived, proceed := shop.hold(t, "B=2")
	s.drop("2.csv", "sku,price\nA,2\nB,2\n")
	testkit.Eventually(t, "the second price is under way", hasArrived)
	kittest.Must(s.signalbox("signalbox integrations pause killed"))(t)
	process.Kill()
	proceed()

	_, s = siteOn(t, binary, dir)
	s.name = "killed"
	s.equal("the outcome while the file waits", s.resendOne(messageapi.Resend{IDs: []string{id}, Key: "early"}).Outcome, "failed")
	kittest.Must(s.signalbox("signalbox integrations resume killed"))(t)
	s.await("done")
	s.resentAs(s.resendOne(messageapi.Resend{IDs: []string{id}}), "refused", 1, true)
	s.shopHas(shop, "C=1 D=1 A=2 B=2 B=2")
}

// The first node lacks a quorum, so the retries on the others cannot find its requests.
func TestRetryAfterANodeWithoutTheODB(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	fleet := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: kittest.Binary(t), Nodes: 3, ODB: "replicated", Fixed: true})
	sites := sitesOf(t, fleet)
	s, api := sites[0], newAccountsAPI()
	s.serve("crm", "retries: 0", api.ServeHTTP)
	s.deploySignUps([]*nodetest.Node{s.Node})
	fleet.Level("the deployment")
	testkit.Eventually(t, "three nodes vote", func() bool {
		group, err := s.API.Call(t.Context(), placementapi.ShowODBGroup, wire.None{})
		return err == nil && group.Spare == 1
	})
	const identified = `{"company":"Bolt","person":"Bob","age":1}`

	// The ODB returns after the sender has given up.
	const slow = `{"company":"Core","person":"Cy","age":1}`
	fleet.Boxes[1].Freeze()
	fleet.Boxes[2].Freeze()
	ctx, cancel := context.WithTimeout(t.Context(), 1500*time.Millisecond)
	defer cancel()
	_, _ = nodetest.TryDo(ctx, http.MethodPost, s.Traffic+"/"+s.name, slow, "Content-Type", "application/json")
	fleet.Boxes[1].Thaw()
	fleet.Boxes[2].Thaw()
	s.hasUnresolved(1)
	s.equal("received before the retry", api, "[] []")
	testkit.Eventually(t, "the retry succeeds", func() bool { return s.signUp(sites[1].Node, slow) == http.StatusOK })
	s.equal("received after the retry", api, "[Core] [Cy@1]")
	s.hasUnresolved(0)

	fleet.Boxes[1].Freeze()
	fleet.Boxes[2].Freeze()
	testkit.Eventually(t, "the ODB is unavailable", func() bool {
		status, err := s.API.Call(t.Context(), statusapi.GetStatus, wire.None{})
		return err == nil && status.ODB.State != "up"
	})
	s.equal("status without an ID", s.signUp(s.Node, signUp), http.StatusServiceUnavailable)
	s.equal("status with an ID", s.signUp(s.Node, identified, "Idempotency-Key", "1"), http.StatusServiceUnavailable)
	fleet.Boxes[0].Freeze()
	fleet.Boxes[1].Thaw()
	fleet.Boxes[2].Thaw()
	testkit.Eventually(t, "the others have the ODB", func() bool {
		_, err := sites[1].API.Call(t.Context(), joinapi.CreateJoinTokenOp, wire.WithBody(joinapi.CreateJoinToken{}))
		status, statusErr := sites[1].API.Call(t.Context(), statusapi.GetStatus, wire.None{})
		return err == nil && statusErr == nil && status.ODB.State == "up"
	})
	s.equal("status of the retry without an ID", s.signUp(sites[1].Node, signUp), http.StatusOK)
	s.equal("status of the retry with an ID", s.signUp(sites[1].Node, identified, "Idempotency-Key", "1"), http.StatusOK)
	received := api.String()
	fleet.Boxes[0].Thaw()
	fleet.Level("the thaw")

	outcomes := map[string]int{}
	for _, id := range s.hasUnresolved(2) {
		testkit.Eventually(t, "the resend has the ODB", func() bool {
			got := s.resendOne(messageapi.Resend{IDs: []string{id}, Key: odb.NewID()})
			outcomes[fmt.Sprint(got.Outcome, " ", got.Held)]++
			return got.Outcome != "failed"
		})
	}
	s.equal("held and completed resends", fmt.Sprint(outcomes["refused true"], outcomes["done false"]), "1 1")
	s.equal("received", api, received)
	for _, name := range []string{"Acme", "Ann", "Bolt", "Bob"} {
		s.equal("keys of "+name, api.keysOf(name), 1)
	}
}

func sitesOf(t *testing.T, fleet *nodetest.Fleet) (sites []*site) {
	t.Helper()
	for _, b := range fleet.Boxes {
		info := node.Info{Dir: b.Dir, Control: b.Control, Traffic: b.Traffic, CA: b.CA, Token: b.Token}
		sites = append(sites, siteOf(t, &nodetest.Node{T: t, API: b.API, Info: info}))
	}
	return sites
}
