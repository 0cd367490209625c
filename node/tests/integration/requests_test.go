package integration_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/wire/integrations"
)

// partner is an API that refuses a quantity of 0, and repeats its response to a known Idempotency-Key.
type partner struct {
	failWith atomic.Int32 // the status of every response, unless it is 0

	mu       sync.Mutex
	statuses map[string]int
	keys     []string // of all requests
	created  []string
}

func (s *site) serve(connection, settings string, handler http.HandlerFunc) {
	s.t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/v1/ping" {
			handler(w, r)
		}
	}))
	s.t.Cleanup(server.Close)
	s.connect(connection, "type: http, url: '%s/v1', ping_path: /ping, %s", server.URL, settings)
}

func (s *site) usePartner(connection string) *partner {
	p := &partner{statuses: map[string]int{}}
	s.serve(connection, "", func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		w.Header().Set("Location", "/v1/ping")
		w.WriteHeader(p.receive(r.Header.Get("Idempotency-Key"), r.RequestURI+" "+string(body)))
	})
	return p
}

func (p *partner) receive(key, request string) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.keys = append(p.keys, key)
	switch status := p.failWith.Load(); {
	case status != 0:
		return int(status)
	case p.statuses[key] != 0:
	case strings.Contains(request, `"qty":0`):
		p.statuses[key] = http.StatusUnprocessableEntity
	default:
		p.statuses[key], p.created = http.StatusCreated, append(p.created, request)
	}
	return p.statuses[key]
}

// received checks, and forgets, the number of requests and what they created. It returns their keys.
func (s *site) received(p *partner, requests int, created ...string) (keys []string) {
	s.t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	s.equal("requests", len(p.keys), requests)
	s.equal("created", p.created, created)
	keys, p.keys, p.created = p.keys, nil, nil
	return keys
}

func TestRequests(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.sub("webhook", forwardWebhook)
	s.sub("correction", correctMessage)
	s.sub("route", routeByCountry)
	s.sub("rejected login", waitForLogin)
	s.sub("bodies", encodeBodies)
	s.sub("soap", callSOAP)
	s.sub("lookup", lookUpInAPI)
	s.sub("reordered", resumeReorderedGroups)
}

// The query returns the rows of a delivered group in another order in the second attempt.
func resumeReorderedGroups(s *site) {
	db, api := s.useDatabase("sqlite"), &partner{statuses: map[string]int{}}
	s.exec(db, "CREATE TABLE due (customer text, invoice text, place integer)", "INSERT INTO due VALUES ('a', '1', 1), ('a', '2', 2), ('b', '3', 3)")
	var requests atomic.Int32
	s.serve("api", "retries: 0", func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if requests.Add(1) != 2 {
			api.receive(r.Header.Get("Idempotency-Key"), string(body))
			return
		}
		s.exec(db, "UPDATE due SET place = -place")
		w.WriteHeader(http.StatusInternalServerError)
	})
	s.deploy("statements")
	s.runJob()
	s.await(integrations.RunDone)
	s.received(api, 2, `{"invoices":["1","2"]}`, `{"invoices":["3"]}`)
}

func forwardWebhook(s *site) {
	api := s.usePartner("api")
	s.deploy("webhook")
	s.post(`{"id":"A-17","qty":"2"}`)
	s.done(1, 0, 0)
	s.received(api, 1, `/v1/orders/A-17 {"qty":2}`)
	testkit.Succeeds(s.t, func() error {
		if timeline, err := s.API.Timeline(s.t.Context(), "A-17"); len(timeline.Messages) == 0 {
			return fmt.Errorf("no message has the order number: %w", err)
		}
		return nil
	})

	s.post(`[{"id":"a/b?c","qty":1},{"id":"a/b?c","qty":1},{"id":"L2","qty":0},{"id":"..","qty":1}]`)
	s.done(2, 0, 2)
	s.received(api, 3, `/v1/orders/a%2Fb%3Fc {"qty":1}`, `/v1/orders/a%2Fb%3Fc {"qty":1}`)
	s.rejected(4, "URL")
	s.resend(s.rejected(3, "422"), `{"id":"L2","qty":5}`)
	s.received(api, 1, `/v1/orders/L2 {"qty":5}`)
}

// A key identifies a request's content, not its position in the message.
func correctMessage(s *site) {
	api := s.usePartner("api")
	s.deploy("webhook", "webhook", "strict", "on_invalid: reject", "on_invalid: fail")
	s.post(`[{"id":"L1","qty":1},{"id":"L2","qty":0},{"id":"L3","qty":3}]`)
	s.failed("422")
	s.resend(s.deadLetter(), `[{"id":"L3","qty":3},{"id":"L2","qty":2},{"id":"L1","qty":1}]`)
	s.received(api, 4, `/v1/orders/L1 {"qty":1}`, `/v1/orders/L3 {"qty":3}`, `/v1/orders/L2 {"qty":2}`)
}

// The channel allows one attempt. A change of the configuration ends the delay of an hour.
func waitForLogin(s *site) {
	api := s.usePartner("api")
	api.failWith.Store(http.StatusUnauthorized)
	s.deploy("webhook", "webhook", "login", "attempts: 1", "attempts: 1, backoff: 1h")
	s.post(`[{"id":"L1","qty":1}]`)
	s.becomes("the channel waits for the login", "true", func() (any, error) {
		_, body := admin(s.t, s.Node, "consumers", nil)
		return strings.Contains(body, `"login_rejected"`), nil
	})
	api.failWith.Store(0)
	s.usePartner("unrelated")
	s.await(integrations.RunDone)
	s.received(api, 2, `/v1/orders/L1 {"qty":1}`)
}

func routeByCountry(s *site) {
	germany, france := s.usePartner("germany"), s.usePartner("france")
	s.deploy("route")
	s.post(`[{"id":1,"country":"DE"},{"id":2,"country":"FR"},{"id":3,"country":"IT"},{"id":4,"country":null}]`)
	s.done(4, 0, 0)
	s.received(germany, 1, `/v1/orders {"id":1,"country":"DE"}`)
	s.received(france, 1, `/v1/orders {"id":2,"country":"FR"}`)
	s.equal("files", s.files("other/*"), "[other/3.json other/4.json]")

	// These statuses are not about a record. The retries repeat no completed target. The first
	// attempt makes progress, so it does not count.
	for _, status := range []int32{http.StatusForbidden, http.StatusFound} {
		france.failWith.Store(status)
		s.post(`[{"id":5,"country":"DE"},{"id":6,"country":"FR"}]`)
		id := s.deadLetter()
		france.failWith.Store(0)
		s.resend(id, "")
		s.equal("counts", s.await(integrations.RunDone).Counts, integrations.Counts{Read: 2, Written: 2})
		s.received(germany, 1, `/v1/orders {"id":5,"country":"DE"}`)
		s.equal("different keys", len(slices.Compact(s.received(france, 4, `/v1/orders {"id":6,"country":"FR"}`))), 1)
	}
}

func callSOAP(s *site) {
	s.serve("erp", "soap: {version: '1.1'}", func(w http.ResponseWriter, r *http.Request) {
		request, _ := io.ReadAll(r.Body)
		status, body := http.StatusInternalServerError, "<s:Fault><faultcode>s:Client</faultcode><faultstring>no such article</faultstring></s:Fault>"
		if strings.Contains(string(request), "a&lt;b") {
			status, body = http.StatusOK, "<ok/>"
		} else if strings.Contains(string(request), "expired") {
			body = "<s:Fault><faultcode>s:Client.Authentication</faultcode><faultstring>log in</faultstring></s:Fault>"
		}
		w.Header().Set("Content-Type", "text/xml")
		w.WriteHeader(status)
		fmt.Fprintf(w, `<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Body>%s</s:Body></s:Envelope>`, body)
	})
	s.deploy("soap")
	s.post(`[{"sku":"a<b"},{"sku":"x"}]`)
	s.done(1, 0, 1)
	s.rejected(2, "no such article")
	s.post(`[{"sku":"a<b"},{"sku":"expired"}]`)
	s.failed("log in")
}

func lookUpInAPI(s *site) {
	db := s.useDatabase("sqlite")
	s.exec(db, "CREATE TABLE prices (sku text, price integer)", "INSERT INTO prices VALUES ('A', 3), ('A', 1), ('A', 2)")
	var requests atomic.Int32
	s.serve("api", "", func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		body, ok := map[string]string{"/v1/customers/C1": `{"name":"Ada"}`, "/v1/customers/C2": `{"error":"quota exceeded"}`}[r.URL.Path]
		if !ok {
			w.WriteHeader(http.StatusNotFound)
		}
		fmt.Fprint(w, body)
	})
	s.deploy("enrich")
	s.post(`[{"customer":"C1","lines":[{"sku":"A"},{"sku":"B"}]},{"customer":"C9","lines":[]},{"customer":"C9","lines":[]},{"customer":"C1","lines":[{"sku":"A"}]}]`)
	s.done(2, 2, 0)
	s.equal("requests", requests.Load(), 2)
	s.equal("file", s.read(s.out, "enriched.csv"), "name,price\nAda,1\nAda,\nAda,1\n")
	s.post(`{"customer":"C2","lines":[]}`)
	s.failed("quota exceeded")
}

func encodeBodies(s *site) {
	api := s.usePartner("api")
	s.deploy("bodies")
	s.post(`[{"text":"a&b=<c>"},{"text":"a\r\nX-Admin: 1"}]`)
	s.done(1, 0, 1)
	s.rejected(2, "line break")
	s.received(api, 3, "/v1/form text=a%26b%3D%3Cc%3E", `/v1/xml <?xml version="1.0" encoding="UTF-8"?><note>a&amp;b=&lt;c&gt;</note>`, "/v1/none?q=a%26b%3D%3Cc%3E ")
}
