package otlp

import (
	"context"
	"log/slog"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

// slowCollector accepts every request after a delay.
type slowCollector time.Duration

// RoundTrip implements [http.RoundTripper].
func (c slowCollector) RoundTrip(r *http.Request) (*http.Response, error) {
	select {
	case <-time.After(time.Duration(c)):
		return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, nil
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
}

// TestStopUnderTraffic: Run returns within the flush timeout while requests keep coming, and
// counts every span exactly once.
func TestStopUnderTraffic(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		latency time.Duration
		flushed bool
	}{
		"healthy collector": {50 * time.Millisecond, true},
		"slow collector":    {1500 * time.Millisecond, false},
		"silent collector":  {time.Hour, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testkit.Bubble(t, func(t *testing.T) { stopUnderTraffic(t, c.latency, c.flushed) })
		})
	}
}

func stopUnderTraffic(t *testing.T, latency time.Duration, flushed bool) {
	t.Helper()
	tracer := trace.New()
	x, err := New(Config{Tracer: tracer, Log: slog.New(slog.DiscardHandler), Open: func(_, _, _ string, _ odb.Secret) (string, error) { return "", nil }})
	if err != nil {
		t.Fatal(err)
	}
	tracer.Tell(x)
	x.target.Store(&target{url: "http://collector.test", client: &http.Client{Transport: slowCollector(latency)}})
	total := 0
	request := func() {
		tracer.End(tracer.Begin("cid", time.Now()))
		total++
	}
	const backlog = 3 * maxBatchSpans
	for range backlog {
		request()
	}
	ctx, stop := context.WithCancel(t.Context())
	var ended time.Time
	var run error
	done := make(chan struct{})
	go func() { defer close(done); run = x.Run(ctx); ended = time.Now() }()
	synctest.Wait() // the first batch is in flight
	stop()
	stopped := time.Now()
	for tick := time.Tick(10 * time.Millisecond); time.Since(stopped) < 2*flushTimeout; {
		<-tick
		request()
	}
	<-done
	if took := ended.Sub(stopped); run != nil || took > flushTimeout {
		t.Errorf("Run returned %v after %s, want nil within %s", run, took, flushTimeout)
	}
	count := func(outcome string) int { return int(testutil.ToFloat64(x.spansTotal.WithLabelValues(outcome))) }
	if count(outcomeSent)+count(outcomeLost) != total || flushed != (count(outcomeSent) == backlog) {
		t.Errorf("of %d spans, %d of them queued before the stop, %d were sent and %d lost", total, backlog, count(outcomeSent), count(outcomeLost))
	}
}
