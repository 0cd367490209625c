package stats

import "github.com/prometheus/client_golang/prometheus"

// Refusals shows on /metrics what the parts refuse: nothing is dropped in silence. It
// returns counts by part and reason.
type Refusals func() map[string]map[string]int64

func refusedDesc() *prometheus.Desc {
	return prometheus.NewDesc("signalbox_refused_total",
		"Rejected requests, by component and reason. The channel component counts all error responses, including failures such as internal and timeout. "+
			"An authentication failure is counted under both channel and security.",
		[]string{"part", "reason"}, nil)
}

// Describe implements prometheus.Collector.
func (r Refusals) Describe(ch chan<- *prometheus.Desc) { ch <- refusedDesc() }

// Collect implements prometheus.Collector.
func (r Refusals) Collect(ch chan<- prometheus.Metric) {
	desc := refusedDesc()
	for part, counts := range r() {
		for reason, n := range counts {
			ch <- prometheus.MustNewConstMetric(desc, prometheus.CounterValue, float64(n), part, reason)
		}
	}
}
