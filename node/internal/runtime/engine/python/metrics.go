package python

import "github.com/prometheus/client_golang/prometheus"

// Describe implements prometheus.Collector.
func (e *Engine) Describe(ch chan<- *prometheus.Desc) { prometheus.DescribeByCollect(e, ch) }

// Collect implements prometheus.Collector.
func (e *Engine) Collect(ch chan<- prometheus.Metric) {
	emit := func(name, help string, kind prometheus.ValueType, value int64) {
		ch <- prometheus.MustNewConstMetric(prometheus.NewDesc(name, help, nil, nil), kind, float64(value))
	}
	s := e.Stats()
	emit("signalbox_python_workers", "Running Python worker processes.", prometheus.GaugeValue, int64(s.Workers))
	emit("signalbox_python_memory_bytes", "Resident memory of all Python workers.", prometheus.GaugeValue, s.Memory)
	emit("signalbox_python_worker_failures_total", "Python workers that crashed, exceeded a memory limit or had a stuck thread.", prometheus.CounterValue, s.Failures)
}
