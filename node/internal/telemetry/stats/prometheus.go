package stats

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// metricBounds are the buckets that /metrics shows, in seconds: few, since each
// costs a series a name.
var metricBounds = []float64{0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60}

// collector turns a recorder's counts into metrics when they are asked for, so
// that counting itself stays cheap.
type collector struct{ r *Recorder }

type metricSet struct{ took, errors, refused, inFlight, input, output *prometheus.Desc }

func descs(scope Scope) metricSet {
	desc := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc("signalbox_"+string(scope)+"_"+name, help, []string{string(scope)}, nil)
	}
	return metricSet{
		took:     desc("duration_seconds", "Duration of calls in seconds."),
		errors:   desc("errors_total", "Calls that failed. Rejected calls are included for services, but not for channels."),
		refused:  desc("refused_total", "Calls that were rejected with a client error (4xx)."),
		inFlight: desc("in_flight", "Calls in progress."),
		input:    desc("input_bytes_total", "Total size of call inputs in bytes."),
		output:   desc("output_bytes_total", "Total size of call outputs in bytes."),
	}
}

// Describe implements prometheus.Collector.
func (c collector) Describe(ch chan<- *prometheus.Desc) {
	for _, scope := range []Scope{Service, Channel} {
		d := descs(scope)
		ch <- d.took
		ch <- d.errors
		ch <- d.refused
		ch <- d.inFlight
		ch <- d.input
		ch <- d.output
	}
}

// Collect implements prometheus.Collector.
func (c collector) Collect(ch chan<- prometheus.Metric) {
	sets := map[Scope]metricSet{Service: descs(Service), Channel: descs(Channel)}
	for id, s := range c.r.series.all() {
		d, known := sets[id.Scope]
		if !known {
			continue // connections have metrics of their own
		}
		sum := time.Duration(s.sumNS.Load()).Seconds()
		count, buckets := s.cumulative()
		ch <- prometheus.MustNewConstHistogram(d.took, count, sum, buckets, id.Name)
		ch <- prometheus.MustNewConstMetric(d.errors, prometheus.CounterValue, float64(s.errors.Load()), id.Name)
		ch <- prometheus.MustNewConstMetric(d.inFlight, prometheus.GaugeValue, float64(s.inFlight.Load()), id.Name)
		ch <- prometheus.MustNewConstMetric(d.refused, prometheus.CounterValue, float64(s.refused.Load()), id.Name)
		ch <- prometheus.MustNewConstMetric(d.input, prometheus.CounterValue, float64(s.bytesIn.Load()), id.Name)
		ch <- prometheus.MustNewConstMetric(d.output, prometheus.CounterValue, float64(s.bytesOut.Load()), id.Name)
	}
}

// cumulative returns the number of ended calls and how many of them were within each bound.
func (s *series) cumulative() (count uint64, buckets map[float64]uint64) {
	buckets = make(map[float64]uint64, len(metricBounds))
	next, times := 0, s.times.read()
	for i, n := range times.counts {
		for next < len(metricBounds) && borderOf(times.from+i+1).Seconds() > metricBounds[next] {
			buckets[metricBounds[next]] = count
			next++
		}
		count += uint64(n) //nolint:gosec // not negative
	}
	for ; next < len(metricBounds); next++ {
		buckets[metricBounds[next]] = count
	}
	return count, buckets
}
