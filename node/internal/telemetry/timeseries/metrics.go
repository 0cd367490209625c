package timeseries

import "github.com/prometheus/client_golang/prometheus"

var (
	pendingMinutesDesc = prometheus.NewDesc("signalbox_figures_waiting", "Per-minute values buffered in memory until Redis accepts them.", nil, nil)
	lostCallsDesc      = prometheus.NewDesc("signalbox_figures_lost_calls_total", "Service calls missing from the statistics because Redis was unavailable for too long.", nil, nil)
)

// Describe implements prometheus.Collector.
func (a *Archive) Describe(ch chan<- *prometheus.Desc) {
	ch <- pendingMinutesDesc
	ch <- lostCallsDesc
}

// Collect implements prometheus.Collector.
func (a *Archive) Collect(ch chan<- prometheus.Metric) {
	a.mu.Lock()
	waiting, lost := len(a.pending), a.lost.Calls
	a.mu.Unlock()
	ch <- prometheus.MustNewConstMetric(pendingMinutesDesc, prometheus.GaugeValue, float64(waiting))
	ch <- prometheus.MustNewConstMetric(lostCallsDesc, prometheus.CounterValue, float64(lost))
}
