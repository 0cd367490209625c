package integration_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/messageapi"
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

// received checks, and forgets, the number of requests and what they created.
func (s *site) received(p *partner, requests int, created ...string) {
	s.t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	s.equal("requests", len(p.keys), requests)
	s.equal("created", p.created, created)
	p.keys, p.created = nil, nil
}

func TestWebhookHasBusinessKey(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	api := s.usePartner("api")
	s.deploy("webhook")
	s.post(`{"id":"A-17","qty":"2"}`)
	s.done(1, 0, 0)
	s.received(api, 1, `/v1/orders/A-17 {"qty":2}`)
	testkit.Succeeds(s.t, func() error {
		if timeline, err := s.API.Call(s.t.Context(), messageapi.MessageTimeline, messageapi.MessageTimelineInput{Key: "A-17"}); len(timeline.Messages) == 0 {
			return fmt.Errorf("no message has the order number: %w", err)
		}
		return nil
	})
}

// The channel allows one attempt. A change of the configuration ends the delay of an hour.
func TestWebhookWaitsForLogin(t *testing.T) {
	t.Parallel()
	s := newSite(t)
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
	s.await(integrationapi.RunDone)
	s.received(api, 2, `/v1/orders/L1 {"qty":1}`)
}
