package demo

import (
	"context"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
)

// countingTransport accepts every request.
type countingTransport struct{ requests atomic.Int64 }

func (c *countingTransport) RoundTrip(*http.Request) (*http.Response, error) {
	c.requests.Add(1)
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, nil
}

func TestGeneratorTimeline(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		partner, transport := newPartner(time.Now), &countingTransport{}
		g := newGenerator(func() string { return "http://127.0.0.1" }, partner)
		g.client.Transport = transport
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go g.run(ctx)

		control := func(body string, want int) {
			t.Helper()
			if status, text := ask(t, g, "POST", "/v1/traffic", body); status != want {
				t.Fatalf("%s: %d %s, want %d", body, status, text, want)
			}
			synctest.Wait()
		}
		expect := func(period time.Duration, requests int64, health int) {
			t.Helper()
			before := transport.requests.Load()
			time.Sleep(period)
			synctest.Wait()
			status, _ := ask(t, partner, "GET", "/v1/health", "")
			if got := transport.requests.Load() - before; got != requests || status != health {
				t.Errorf("%d requests and partner status %d, want %d and %d", got, status, requests, health)
			}
		}

		expect(time.Minute, 0, 200)
		control(`{"seconds":3601}`, 422)
		control(`{"seconds":120,"outage":true}`, 200)
		expect(5*time.Second, 25, 200)
		expect(time.Minute, 300, 503)
		expect(10*time.Second, 50, 200)
		expect(time.Hour, 224, 200) // stops automatically

		control(`{"seconds":120,"outage":true}`, 200)
		expect(20*time.Second, 100, 503)
		control(`{"seconds":0}`, 200)
		expect(time.Minute, 0, 200) // stopping also ends the outage
	})
}
