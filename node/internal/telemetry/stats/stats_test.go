package stats_test

import (
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/telemetry/stats"
)

func recorder(t testing.TB, reg prometheus.Registerer) *stats.Recorder {
	t.Helper()
	r, err := stats.New(reg)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// Percentiles are at most 1 % off, however the times are spread.
func TestQuantilesAgainstSorting(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(1, 2))
	spread := map[string]func() float64{ // in microseconds
		"even in logarithms": func() float64 { return math.Exp(1 + rng.Float64()*16) },
		"even":               func() float64 { return 1000 + 99_000*rng.Float64() },
		"log-normal":         func() float64 { return 5000 * math.Exp(0.5*rng.NormFloat64()) },
		"Pareto":             func() float64 { return 200 / math.Pow(1-rng.Float64(), 1/1.2) },
		"exponential":        func() float64 { return 50 + 800*rng.ExpFloat64() },
		"two peaks": func() float64 {
			if rng.IntN(10) == 0 {
				return 2e6 + 1e5*rng.Float64()
			}
			return 300 + 20*rng.Float64()
		},
		"one time": func() float64 { return 12_345 },
	}
	for _, name := range slices.Sorted(maps.Keys(spread)) { // they share one generator
		r, next := recorder(t, nil), spread[name]
		var took []time.Duration
		for range 20_000 {
			d := time.Duration(next() * 1000)
			took = append(took, d)
			r.ServiceStart("s")
			r.ServiceEnd("s", d, 0, 0, 0)
		}
		slices.Sort(took)
		f := r.Of(stats.Service, "s").Total
		for _, share := range []float64{0.001, 0.5, 0.9, 0.95, 0.99, 0.999, 1} {
			exact := took[int(math.Ceil(share*float64(len(took))))-1]
			if got := f.Quantile(share); math.Abs(float64(got-exact)) > 0.01*float64(exact) {
				t.Errorf("%s: p%v is %v, exactly %v", name, 100*share, got, exact)
			}
		}
		if f.MaxNS != int64(took[len(took)-1]) {
			t.Errorf("%s: the longest is %v, exactly %v", name, time.Duration(f.MaxNS), took[len(took)-1])
		}
	}
}

func TestCountsUnderConcurrency(t *testing.T) {
	testkit.NoRerun(t)
	r := recorder(t, nil)
	var wg sync.WaitGroup
	for range 8 {
		wg.Go(func() {
			for i := range 1000 {
				r.ChannelStart("c")
				r.ChannelEnd("c", 200+100*(i%4), time.Millisecond, 0, 0)
			}
		})
	}
	wg.Wait()
	f := r.Of(stats.Channel, "c")
	if f.Total.Count != 8000 || f.Total.Errors != 2000 || f.Total.Refused != 2000 || f.Total.InFlight != 0 {
		t.Errorf("got %+v; want 8000 ended, 2000 errors, 2000 refused, none in flight", f)
	}
}

func TestExtremeDurations(t *testing.T) {
	r := recorder(t, nil)
	for _, d := range []time.Duration{-time.Second, 0, 1, time.Hour, math.MaxInt64} {
		r.ServiceStart("s")
		r.ServiceEnd("s", d, 500, 0, 0)
	}
	if f := r.Of(stats.Service, "s"); f.Total.Count != 5 || f.Total.Errors != 5 {
		t.Errorf("got %+v, want 5 calls and 5 errors", f)
	}
}

func TestUnusedNameHasZeroes(t *testing.T) {
	f := recorder(t, nil).Of(stats.Service, "never")
	if f.Total.Count != 0 || f.Total.Quantile(0.99) != 0 || f.Since.IsZero() {
		t.Errorf("got %+v", f)
	}
}

// A refused call of a service is an error that is not the service's fault.
func TestRefusedIsNotFailed(t *testing.T) {
	t.Parallel()
	r := recorder(t, nil)
	for _, status := range []int{0, 400, 404, 499, 500, 504} {
		r.ServiceStart("s")
		r.ServiceEnd("s", time.Millisecond, status, 0, 0)
		r.ChannelStart("c")
		r.ChannelEnd("c", status, time.Millisecond, 0, 0)
	}
	for scope, errors := range map[stats.Scope]int64{stats.Service: 5, stats.Channel: 2} {
		got := r.Of(scope, string(scope[:1])).Total
		if got.Errors != errors || got.Refused != 3 || got.Failed(scope) != 2 {
			t.Errorf("%s: %+v, failed %d", scope, got, got.Failed(scope))
		}
	}
}

func TestMetrics(t *testing.T) {
	reg := prometheus.NewPedanticRegistry()
	r := recorder(t, reg)
	r.ServiceStart("orders")
	r.ServiceEnd("orders", 3*time.Millisecond, 0, 0, 0)
	r.ServiceStart("orders")
	r.ServiceEnd("orders", 40*time.Millisecond, 500, 0, 0)
	r.ServiceStart("orders")
	r.ServiceStart("strict")
	r.ServiceEnd("strict", time.Millisecond, 422, 0, 0)
	r.ChannelStart("in")
	r.ChannelEnd("in", 404, 2*time.Minute, 0, 0)
	want := `
# HELP signalbox_service_errors_total Calls that failed. Rejected calls are included for services, but not for channels.
# TYPE signalbox_service_errors_total counter
signalbox_service_errors_total{service="orders"} 1
signalbox_service_errors_total{service="strict"} 1
# HELP signalbox_service_in_flight Calls in progress.
# TYPE signalbox_service_in_flight gauge
signalbox_service_in_flight{service="orders"} 1
signalbox_service_in_flight{service="strict"} 0
# HELP signalbox_service_refused_total Calls that were rejected with a client error (4xx).
# TYPE signalbox_service_refused_total counter
signalbox_service_refused_total{service="orders"} 0
signalbox_service_refused_total{service="strict"} 1
# HELP signalbox_channel_refused_total Calls that were rejected with a client error (4xx).
# TYPE signalbox_channel_refused_total counter
signalbox_channel_refused_total{channel="in"} 1
`
	if err := testutil.GatherAndCompare(reg, strings.NewReader(want),
		"signalbox_service_errors_total", "signalbox_service_in_flight", "signalbox_service_refused_total", "signalbox_channel_refused_total"); err != nil {
		t.Error(err)
	}
	families, err := reg.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() != "signalbox_service_duration_seconds" {
			continue
		}
		h := f.GetMetric()[0].GetHistogram()
		within := map[float64]uint64{}
		for _, b := range h.GetBucket() {
			within[b.GetUpperBound()] = b.GetCumulativeCount()
		}
		if h.GetSampleCount() != 2 || within[0.0025] != 0 || within[0.005] != 1 || within[0.05] != 2 {
			t.Errorf("histogram %v with %d samples", within, h.GetSampleCount())
		}
		return
	}
	t.Error("no service duration among the metrics")
}

func BenchmarkServiceCall(b *testing.B) {
	r := recorder(b, nil)
	b.RunParallel(func(pb *testing.PB) {
		for pb.Next() {
			r.ServiceStart("s")
			r.ServiceEnd("s", 120*time.Microsecond, 0, 0, 0)
		}
	})
}

// TestAlikeNames: names that are looked for at one place, and a name in two scopes, are
// counted each for itself.
func TestAlikeNames(t *testing.T) {
	r := recorder(t, nil)
	names := []string{"a1bc", "a2bc", "", "a3bc"}
	for i := range 60 {
		name := names[i%4]
		r.ServiceStart(name)
		r.ServiceEnd(name, time.Millisecond, 0, 0, 0)
		r.OutgoingStart(name)
		r.OutgoingEnd(name, time.Millisecond, 500, 0, 0)
	}
	for _, name := range names {
		service, outgoing := r.Of(stats.Service, name).Total, r.Of(stats.Outgoing, name).Total
		if service.Count != 15 || service.Errors != 0 || outgoing.Count != 15 || outgoing.Errors != 15 {
			t.Errorf("%q: %d calls with %d errors, %d operations with %d", name, service.Count, service.Errors, outgoing.Count, outgoing.Errors)
		}
	}
}
