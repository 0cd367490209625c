package lb

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
)

// Each limit rejects excess requests with its own code.
func limitsOfRequests(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		s := newSlow()
		b := newBalancer(t, s, fixed(Limits{MaxInFlight: 2, QueueFor: time.Second, MaxPerSource: 4}))
		var answers []<-chan *httptest.ResponseRecorder
		for _, path := range []string{"/1", "/2", "/3", "/4"} {
			answers = append(answers, start(b, path))
			synctest.Wait()
		}
		if status, text := call(b, "GET", ""); status != 429 || !strings.HasPrefix(text, "too_many_of_source") {
			t.Errorf("beyond the source's limit: %d %s", status, text)
		}
		r := httptest.NewRequest("GET", "/", nil)
		r.RemoteAddr = "198.51.100.1:1"
		w := httptest.NewRecorder()
		if b.ServeHTTP(w, r); w.Code != 503 || !strings.HasPrefix(w.Body.String(), "queue_full") {
			t.Errorf("beyond the queue's length: %d %s", w.Code, w.Body)
		}
		time.Sleep(time.Second)
		for _, answer := range answers[2:] {
			if w := <-answer; w.Code != 503 || !strings.HasPrefix(w.Body.String(), "busy") || w.Header().Get("Retry-After") == "" {
				t.Errorf("after the time in the queue: %d %s %v", w.Code, w.Body, w.Header())
			}
		}
		close(s.let)
		for _, answer := range answers[:2] {
			<-answer
		}
		if n := len(b.sources.inFlight); n != 0 {
			t.Errorf("%d sources are remembered that have no requests", n)
		}
	})
}

// An IPv6 /64 is one source, and so are an IPv4 address and its IPv4-mapped form.
func TestSources(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"192.0.2.1:1": "192.0.2.1", "[::ffff:192.0.2.1]:2": "192.0.2.1",
		"[2001:db8:1:2:3::4]:5": "2001:db8:1:2::", "[fe80::1%eth0]:5": "fe80::", "x": "invalid IP",
	} {
		if got := sourceKey(text).String(); got != want {
			t.Errorf("%s counts as %s, want %s", text, got, want)
		}
	}
}

// When the queue is full, the newest request of the lowest priority is shed; the highest is served
// first.
func TestPriorities(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		s := newSlow()
		b := newBalancer(t, s, fixed(Limits{MaxInFlight: 2, QueueFor: time.Minute}))
		b.route = func(r *http.Request) Route {
			return Route{Priority: map[byte]Priority{'l': Low, 'n': Normal, 'h': High}[r.URL.Path[1]]}
		}
		answers := map[string]<-chan *httptest.ResponseRecorder{}
		for _, path := range []string{"/n1", "/n2", "/l1", "/l2", "/n3", "/h1"} {
			answers[path] = start(b, path)
			synctest.Wait()
		}
		for _, path := range []string{"/l1", "/l2"} {
			if w := <-answers[path]; w.Code != 503 || !strings.HasPrefix(w.Body.String(), "shed") || w.Header().Get("Retry-After") != "1" {
				t.Errorf("%s: %d %s, want it shed", path, w.Code, w.Body)
			}
		}
		if n := b.Stats().Refused["shed"]; n != 2 {
			t.Errorf("%d are counted as shed", n)
		}
		for _, path := range []string{"/l3", "/n4"} { // no lower-priority request is queued
			if w := <-start(b, path); w.Code != 503 || !strings.HasPrefix(w.Body.String(), "queue_full") {
				t.Errorf("%s: %d %s", path, w.Code, w.Body)
			}
		}
		s.let <- struct{}{}
		synctest.Wait()
		if next := s.order[len(s.order)-1]; next != "/h1" {
			t.Errorf("the next one is %s", next)
		}
		close(s.let)
		for _, path := range []string{"/n1", "/n2", "/n3", "/h1"} {
			if w := <-answers[path]; w.Code != 200 {
				t.Errorf("%s: %d %s", path, w.Code, w.Body)
			}
		}
	})
}

// New settings apply to new requests; those in flight finish under the old ones.
func settingsChange(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		var now atomic.Pointer[Limits]
		now.Store(&Limits{Policy: Policy{Spread: true}})
		b, all := newBubbleCluster(t, Limits{}, "a", "b")
		b.limits = now.Load
		all[0].behave(false, time.Second)
		done := make(chan int)
		for range 30 {
			go func() { done <- sendMany(b, 1, "POST") }()
		}
		time.Sleep(time.Millisecond)
		now.Store(&Limits{MaxInFlight: 100})
		resetCounts(all)
		if failed := sendMany(b, 20, "POST"); failed > 0 || all[0].count()+all[1].count() > 0 {
			t.Errorf("by the new settings %d requests failed, or went to others than this node", failed)
		}
		for range 30 {
			if <-done > 0 {
				t.Error("a request under way failed")
			}
		}
	})
}

func countersStay(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b, all := newBubbleCluster(t, spreadLimits, "a", "b")
		sendMany(b, 30, "GET")
		before := b.Backends()
		renamed := all[0].remote()
		renamed.Name, renamed.Weight = "other", 50
		b.SetRemotes([]Remote{all[1].remote(), renamed})
		b.limits = fixed(Limits{})
		after := b.Backends()
		if after[2].Name != "other" || after[2].Requests != 10 || after[1].Requests != 10 || after[0].Requests != before[0].Requests {
			t.Errorf("before a change %+v, after it %+v", before, after)
		}
	})
}

// Every rejection has its own code and detail, and temporary ones have a retry delay.
func refusalsSayWhy(t *testing.T) {
	codes := map[string]bool{}
	for why := admitted + 1; why < refusals; why++ {
		k := refusalKinds[why]
		if k.code == "" || codes[k.code] || k.detail == "" || k.status < 400 {
			t.Errorf("refusal %d is %+v", why, k)
		}
		if (k.status == http.StatusServiceUnavailable || k.status == http.StatusTooManyRequests) != (k.retryAfter > 0) {
			t.Errorf("%s has the status %d and Retry-After %s", k.code, k.status, k.retryAfter)
		}
		codes[k.code] = true
	}
}
