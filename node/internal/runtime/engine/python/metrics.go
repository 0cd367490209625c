package python

import "github.com/prometheus/client_golang/prometheus"

// Describe implements prometheus.Collector.
func (e *Engine) Describe(ch chan<- *prometheus.Desc) { prometheus.DescribeByCollect(e, ch) }

// Collect implements prometheus.Collector.
func (e *Engine) Collect(ch chan<- prometheus.Metric) {
	gauge := func(name, help string, value int64) {
		ch <- prometheus.MustNewConstMetric(prometheus.NewDesc(name, help, nil, nil), prometheus.GaugeValue, float64(value))
	}
	counter := func(name, help string, value int64) {
		ch <- prometheus.MustNewConstMetric(prometheus.NewDesc(name, help, nil, nil), prometheus.CounterValue, float64(value))
	}
	s := e.Stats()
	gauge("signalbox_python_workers", "Running Python worker processes.", int64(s.Workers))
	gauge("signalbox_python_memory_bytes", "Resident memory of all Python workers.", s.Memory)
	counter("signalbox_python_worker_failures_total", "Python workers that crashed, exceeded a memory limit or had a stuck thread.", s.Failures)
}
