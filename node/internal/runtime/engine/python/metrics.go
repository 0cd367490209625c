package python

import "github.com/prometheus/client_golang/prometheus"

// Describe implements prometheus.Collector.
func (e *Engine) Describe(ch chan<- *prometheus.Desc) { prometheus.DescribeByCollect(e, ch) }

// Collect implements prometheus.Collector.
func (e *Engine) Collect(ch chan<- prometheus.Metric) {
	describe := func(name, help string) *prometheus.Desc { return prometheus.NewDesc(name, help, nil, nil) }
	workers := describe("signalbox_python_workers", "Running Python worker processes.")
	memory := describe("signalbox_python_memory_bytes", "Resident memory of all Python workers.")
	failures := describe("signalbox_python_worker_failures_total", "Python workers that crashed, exceeded a memory limit or had a stuck thread.")
	s := e.Stats()
	ch <- prometheus.MustNewConstMetric(workers, prometheus.GaugeValue, float64(s.Workers))
	ch <- prometheus.MustNewConstMetric(memory, prometheus.GaugeValue, float64(s.Memory))
	ch <- prometheus.MustNewConstMetric(failures, prometheus.CounterValue, float64(s.Failures))
}
