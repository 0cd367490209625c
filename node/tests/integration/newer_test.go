package integration_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/todoapi"
)

// The parts of testdata/shop.yaml.
var (
	shopRemembers = []string{"steps: []", "steps: [{changed: {key: [sku]}}]"}
	shopPosts     = []string{"method: PUT, path: '/prices/{sku}'", "method: POST", "{to: params.sku, value: sku}, ", ""}
	shopQueues    = []string{"name: shop,", "name: shop, queue: true,"}
	shopLogs      = []string{"value: price}]}\n", "value: price}]}\n" +
		"  - {name: log, connection: NAME.api, http: {method: POST}, fields: [{to: json.sku, value: sku}, {to: json.price, value: price}, {to: json.log, value: {constant: '+'}}]}\n"}
)

// shopAPI lists the prices that it has accepted, as in "A=1". Those of the target log start with +.
type shopAPI struct {
	mu       sync.Mutex
	accepted []string
	before   atomic.Pointer[func(entry string) (status int)] // 0 accepts
}

func (a *shopAPI) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var body struct{ SKU, Price, Log string }
	if json.NewDecoder(r.Body).Decode(&body) != nil {
		return
	}
	entry := body.Log + body.SKU + "=" + body.Price
	if before := a.before.Load(); before != nil {
		if status := (*before)(entry); status != 0 {
			w.WriteHeader(status)
			return
		}
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.accepted = append(a.accepted, entry)
}

// refuse responds to one entry with a status, and accepts all others.
func (a *shopAPI) refuse(entry string, status int) {
	a.before.Store(new(func(got string) int { return map[string]int{entry: status}[got] }))
}

// hold delays the first request with an entry until proceed is called.
func (a *shopAPI) hold(t *testing.T, entry string) (hasArrived func() bool, proceed func()) {
	var arrived atomic.Bool
	released := make(chan struct{})
	a.before.Store(new(func(got string) int {
		if got == entry && !arrived.Swap(true) {
			<-released
		}
		return 0
	}))
	proceed = sync.OnceFunc(func() { close(released) })
	t.Cleanup(proceed)
	return arrived.Load, proceed
}

func (a *shopAPI) String() string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return strings.Join(a.accepted, " ")
}

func (s *site) deployShop(name string, parts ...[]string) *shopAPI {
	s.t.Helper()
	shop := &shopAPI{}
	s.serve(name+".api", "retries: 0", shop.ServeHTTP)
	replacements := append(slices.Concat(parts...), "NAME", name)
	for i := 1; i < len(replacements); i += 2 {
		replacements[i] = strings.ReplaceAll(replacements[i], "NAME", name)
	}
	s.deploy("shop", replacements...)
	return shop
}

func (s *site) shopHas(shop *shopAPI, want string) {
	s.t.Helper()
	s.becomes("the accepted prices", want, func() (any, error) { return shop.String(), nil })
}

// pricesJSON returns JSON for entries such as "A=1".
func pricesJSON(entries ...string) string {
	return "[" + join(entries, ",", func(_ int, entry string) string {
		sku, price, _ := strings.Cut(entry, "=")
		return fmt.Sprintf(`{"sku":%q,"price":%q}`, sku, price)
	}) + "]"
}

func (s *site) sendPrices(want int, entries ...string) {
	s.t.Helper()
	if got := s.Do(http.MethodPost, "/"+s.name, pricesJSON(entries...), "Content-Type", "application/json"); got.Status != want {
		s.t.Errorf("%v: got %d %s; want %d", entries, got.Status, got.Body, want)
	}
}

func shopFromRequests() []string { return stockFrom("channel: {path: /NAME, method: POST}") }

func TestNewerInputWins(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.sub("a late file", lateFileKeepsItsEvents)
	s.sub("an unchanged record", unchangedRecordIsNewer)
	s.sub("a failed request", failedRequestIsOlder)
	s.sub("a lost response to PUT", func(s *site) { unconfirmedRequestIsNewer(s, "lost-put") })
	s.sub("a lost response after changed", func(s *site) { unconfirmedRequestIsNewer(s, "lost-post", shopRemembers, shopPosts) })
	s.sub("a held retry", heldRetryStaysListed)
	s.sub("a retry after a correction", retryAfterCorrectedMapping)
	s.sub("concurrent requests", requestsWaitPerKey)
	s.sub("a queue after changed", func(s *site) { queueHoldsBack(s, "queued-changes", shopRemembers, shopPosts) })
	s.sub("a queue of PUT", func(s *site) { queueHoldsBack(s, "queued-put") })
	s.sub("a rejection in a queue", queueRejectionIsForgotten)
}

func lateFileKeepsItsEvents(s *site) {
	shop := s.deployShop("late", shopLogs)
	shop.refuse("A=1", http.StatusInternalServerError)
	s.drop("1.csv", "sku,price\nA,1\nB,1\n")
	s.failed("500")
	id := s.deadLetter()
	shop.refuse("", 0)
	s.drop("2.csv", "sku,price\nA,2\n")
	s.done(1, 0, 0)
	s.resentAs(s.resendOne(messageapi.Resend{IDs: []string{id}, Key: "held"}), "refused", 1, true)
	s.shopHas(shop, "A=2 +A=2 B=1 +A=1 +B=1")
	s.resentAs(s.resendOne(messageapi.Resend{IDs: []string{id}, OverwriteNewer: true}), "done", 1, false)
	s.shopHas(shop, "A=2 +A=2 B=1 +A=1 +B=1 A=1")
}

// The first file fails before it is compared, so the second one finds its value unchanged.
func unchangedRecordIsNewer(s *site) {
	shop := s.deployShop("unchanged", shopRemembers, shopPosts)
	s.drop("0.csv", "sku,price\nA,5\n")
	s.done(1, 0, 0)
	s.drop("1.csv", "sku,cost\nA,7\nB,7\n")
	s.failed("price")
	id := s.deadLetter()
	s.drop("2.csv", "sku,price\nA,5\n")
	s.done(0, 1, 0)
	s.resentAs(s.resendOne(messageapi.Resend{IDs: []string{id}, Input: new("sku,price\nA,7\nB,7\n")}), "refused", 1, true)
	s.shopHas(shop, "A=5 B=7")
}

func failedRequestIsOlder(s *site) {
	shop := s.deployShop("request", shopFromRequests())
	shop.refuse("A=1", http.StatusInternalServerError)
	s.sendPrices(http.StatusBadGateway, "A=1", "B=1")
	id := s.deadLetter()
	shop.refuse("", 0)
	s.sendPrices(http.StatusOK, "A=2")
	s.resentAs(s.resendOne(messageapi.Resend{IDs: []string{id}}), "refused", 1, true)
	s.shopHas(shop, "A=2 B=1")
}

func unconfirmedRequestIsNewer(s *site, name string, parts ...[]string) {
	shop := s.deployShop(name, append(parts, shopFromRequests())...)
	shop.refuse("A=1", http.StatusInternalServerError)
	s.sendPrices(http.StatusBadGateway, "A=1", "B=1")
	id := s.deadLetter()
	shop.before.Store(new(func(string) int { panic(http.ErrAbortHandler) }))
	s.sendPrices(http.StatusBadGateway, "A=2")
	shop.refuse("", 0)
	s.resentAs(s.resendOne(messageapi.Resend{IDs: []string{id}}), "refused", 1, true)
	s.shopHas(shop, "B=1")
}

// Only an operator can decide whether the older request has values that the newer one lacks.
func heldRetryStaysListed(s *site) {
	shop := s.deployShop("retried", shopFromRequests())
	send := func() int {
		return s.Do(http.MethodPost, "/retried", pricesJSON("A=1"), "Content-Type", "application/json", "Idempotency-Key", "1").Status
	}
	shop.refuse("A=1", http.StatusInternalServerError)
	s.equal("status during the outage", send(), http.StatusBadGateway)
	shop.refuse("", 0)
	s.sendPrices(http.StatusOK, "A=2")
	s.equal("status of the retry", send(), http.StatusUnprocessableEntity)
	s.becomes("the error code in To do", todoapi.CodeHeldBack, func() (any, error) {
		groups, err := s.API.Call(s.t.Context(), messageapi.ListFailureGroups, messageapi.FailureGroupQuery{Service: "retried.run"})
		if err != nil || len(groups.Items) != 1 {
			return groups, err
		}
		return groups.Items[0].Sample.Code, nil
	})
	s.resentAs(s.resendOne(messageapi.Resend{IDs: s.hasUnresolved(1), OverwriteNewer: true}), "done", 1, false)
	s.shopHas(shop, "A=2 A=1")
	s.hasUnresolved(0)
}

func retryAfterCorrectedMapping(s *site) {
	shop := s.deployShop("remapped", shopFromRequests(), []string{"{to: json.price, value: price}", "{to: json.price, value: sku}"})
	shop.refuse("B=B", http.StatusInternalServerError)
	s.sendPrices(http.StatusBadGateway, "A=1", "B=1")
	s.deploy("shop", "channel: {", "channel: {path: /remapped, method: POST} #", "format: csv", "format: json", "NAME", "remapped")
	s.sendPrices(http.StatusOK, "A=1", "B=1")
	s.shopHas(shop, "A=A A=1 B=1")
}

func requestsWaitPerKey(s *site) {
	shop := s.deployShop("concurrent", shopFromRequests())
	hasArrived, proceed := shop.hold(s.t, "A=1")
	var senders sync.WaitGroup
	senders.Go(func() { s.sendPrices(http.StatusOK, "A=1") })
	testkit.Eventually(s.t, "the first price is under way", hasArrived)
	senders.Go(func() { s.sendPrices(http.StatusOK, "A=2") })
	s.becomes("running requests", "2", func() (any, error) { return s.runningRuns(), nil })
	s.sendPrices(http.StatusOK, "B=1")
	proceed()
	senders.Wait()
	s.shopHas(shop, "B=1 A=1 A=2")
}

func (s *site) runningRuns() (n int) {
	var activity integrationapi.Activity
	s.get("/runs", &activity)
	for _, run := range activity.Runs {
		if run.State == integrationapi.RunRunning {
			n++
		}
	}
	return n
}

func queueHoldsBack(s *site, name string, parts ...[]string) {
	shop := s.deployShop(name, append(parts, shopFromRequests(), shopQueues)...)
	shop.refuse("A=10", http.StatusConflict)
	s.sendPrices(http.StatusOK, "A=10")
	id := s.failedIn("shop")
	s.sendPrices(http.StatusOK, "A=20")
	s.shopHas(shop, "A=20")
	shop.refuse("", 0)
	s.resentAs(s.resendOne(messageapi.Resend{IDs: []string{id}}), "refused", 1, true)
	s.resentAs(s.resendOne(messageapi.Resend{IDs: []string{id}, OverwriteNewer: true}), "done", 1, false)
	s.sendPrices(http.StatusOK, "A=20")
	s.shopHas(shop, "A=20 A=10 A=20")
}

func queueRejectionIsForgotten(s *site) {
	shop := s.deployShop("queued-rejection", shopRemembers, shopPosts, shopFromRequests(), shopQueues)
	shop.refuse("A=10", http.StatusConflict)
	s.sendPrices(http.StatusOK, "A=10", "B=10")
	s.failedIn("shop")
	shop.refuse("", 0)
	s.sendPrices(http.StatusOK, "A=10", "B=10", "C=10")
	s.shopHas(shop, "B=10 A=10 C=10")
}
