package certificates

import (
	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/odb/keypair"
)

// endDescs are the metric and its first name, which stays.
func endDescs() []*prometheus.Desc {
	const help = "Expiry time of a traffic port certificate, as a Unix timestamp."
	labels := []string{"host", "source", "serial"}
	return []*prometheus.Desc{
		prometheus.NewDesc("signalbox_certificate_expiry_timestamp_seconds", help, labels, nil),
		prometheus.NewDesc("signalbox_certificate_end_seconds", "Older name for signalbox_certificate_expiry_timestamp_seconds.", labels, nil),
	}
}

// Describe implements prometheus.Collector.
func (m *Manager) Describe(ch chan<- *prometheus.Desc) {
	for _, desc := range endDescs() {
		ch <- desc
	}
}

// Collect implements prometheus.Collector.
func (m *Manager) Collect(ch chan<- prometheus.Metric) {
	descs := endDescs()
	for _, one := range m.Served() {
		for _, desc := range descs {
			ch <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, float64(one.Leaf.NotAfter.Unix()), keypair.Title(one.Leaf), one.From, one.Leaf.SerialNumber.Text(16))
		}
	}
}
