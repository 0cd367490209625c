package stats

import (
	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/node/service"
)

// Spool exports the metrics of a node's blob spool.
type Spool struct{ Of *service.Spool }

// Describe implements prometheus.Collector.
func (s Spool) Describe(ch chan<- *prometheus.Desc) { prometheus.DescribeByCollect(s, ch) }

// Collect implements prometheus.Collector.
func (s Spool) Collect(ch chan<- prometheus.Metric) {
	emit := func(name, help string, kind prometheus.ValueType, value int64) {
		ch <- prometheus.MustNewConstMetric(prometheus.NewDesc(name, help, nil, nil), kind, float64(value))
	}
	emit("signalbox_spool_bytes", "Total size of the blobs that running calls have stored.", prometheus.GaugeValue, s.Of.Used())
	emit("signalbox_spool_limit_bytes", "Limit on the total size of blobs (spool_size in node.toml).", prometheus.GaugeValue, s.Of.Limit())
	emit("signalbox_spool_rejected_total", "Blobs that could not be stored because the spool or its disk was full or not writable.", prometheus.CounterValue, s.Of.Rejected())
}
