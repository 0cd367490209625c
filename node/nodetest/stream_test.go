package nodetest_test

import (
	"context"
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
	"signalbox.internal/node/nodetest"
)

// address is where clients send requests, and how many wait there.
type address struct {
	url  string
	open atomic.Int64
}

// stream is what clients that know one address send: so many requests a second, half of
// them GET and half POST, whatever becomes of them, as long as not too many wait.
type stream struct {
	t      *testing.T
	to     atomic.Pointer[address]
	far    *far
	client *http.Client
	stop   context.CancelFunc
	g      sync.WaitGroup
	sent   atomic.Int64
	places chan struct{}

	mu     sync.Mutex
	gets   []string        // why GETs failed
	posts  []string        // why POSTs did
	orders map[string]bool // by id: it was answered
	slow   time.Duration
}

func startStream(t *testing.T, to *nodetest.Box, there *far, rate int) *stream {
	t.Helper()
	tr := &http.Transport{MaxIdleConnsPerHost: 1000}
	ctx, stop := context.WithCancel(t.Context())
	waiting := rate // with more, a machine that has stalled once may never catch up
	if testkit.In(testkit.Chaos, testkit.Bench) {
		waiting *= 5
	}
	s := &stream{t: t, far: there, client: &http.Client{Transport: tr, Timeout: testkit.Patience}, stop: stop, orders: map[string]bool{}, places: make(chan struct{}, waiting)}
	s.call(to)
	t.Cleanup(func() { stop(); s.g.Wait(); tr.CloseIdleConnections() })
	s.g.Go(func() {
		began := time.Now()
		tick := time.NewTicker(2 * time.Millisecond)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
			}
			for due := int64(time.Since(began).Seconds() * float64(rate)); s.sent.Load() < due; {
				select {
				case <-ctx.Done():
					return
				case s.places <- struct{}{}:
				}
				n, to := s.sent.Add(1), s.to.Load()
				to.open.Add(1)
				s.g.Go(func() { s.send(n, to.url); to.open.Add(-1); <-s.places })
			}
		}
	})
	return s
}

// call has the clients call a node from now on, and returns when nobody waits for the one before.
func (s *stream) call(to *nodetest.Box) {
	if before := s.to.Swap(&address{url: to.Traffic}); before != nil {
		reach(s.t, "nobody waits for "+before.url, func() bool { return before.open.Load() == 0 })
	}
}

// send sends one request and notes what became of it.
func (s *stream) send(n int64, url string) {
	began := time.Now()
	method, path, body, want := http.MethodGet, fmt.Sprintf("/look?n=%d", n), "", fmt.Sprint(n)
	id := fmt.Sprintf("order-%d", n)
	if n%2 == 0 {
		method, path, body, want = http.MethodPost, "/orders", `{"id":"`+id+`"}`, `{"taken":"`+id+`"}`
	}
	err := s.ask(method, url+path, body, want)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.slow = max(s.slow, time.Since(began))
	if method == http.MethodPost {
		s.orders[id] = err == nil
		if err != nil {
			s.posts = append(s.posts, err.Error())
		}
	} else if err != nil {
		s.gets = append(s.gets, err.Error())
	}
}

func (s *stream) ask(method, url, body, want string) error {
	req, err := http.NewRequest(method, url, strings.NewReader(body)) //nolint:noctx // the client's time-out ends it
	if err != nil {
		return err
	}
	res, err := s.client.Do(req)
	if err != nil {
		return err
	}
	text, err := io.ReadAll(res.Body)
	_ = res.Body.Close()
	if err == nil && (res.StatusCode != http.StatusOK || !strings.Contains(string(text), want)) {
		err = fmt.Errorf("%d %.200s", res.StatusCode, text)
	}
	return err
}

// goOn lets a state last under the requests.
func (s *stream) goOn(d time.Duration) { wait(s.t, d) }

// during makes trouble and tells what it did to the requests.
func (s *stream) during(what string, trouble func()) {
	s.t.Helper()
	before := s.sent.Load()
	s.mu.Lock()
	s.slow, s.posts = 0, nil
	s.mu.Unlock()
	trouble()
	s.goOn(500 * time.Millisecond)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.t.Logf("%s: %d requests, the slowest took %v, %d POSTs got an error", what, s.sent.Load()-before, s.slow.Round(time.Millisecond), len(s.posts))
	if len(s.posts) > 0 {
		s.t.Logf("the first: %s", s.posts[0])
	}
	if len(s.gets) > 0 {
		s.t.Errorf("%s: %d GETs failed, the first with %s", what, len(s.gets), s.gets[0])
		s.gets = nil
	}
}

// failedPosts tells why POSTs failed since the last trouble began.
func (s *stream) failedPosts() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.posts)
}

// end ends the requests and compares them with what the far side got.
func (s *stream) end() {
	s.t.Helper()
	s.stop()
	s.g.Wait()
	if len(s.gets) > 0 {
		s.t.Errorf("%d GETs failed, the first with %s", len(s.gets), s.gets[0])
	}
	s.far.check(s.t, s.orders)
}
