package alerts

import (
	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/node/wire/healthapi"
)

func firingDesc() *prometheus.Desc {
	return prometheus.NewDesc("signalbox_alerts_firing", "Open alerts in the cluster, including muted ones. Every node reports the whole cluster.", []string{"severity"}, nil)
}

func newNotificationCounter() *prometheus.CounterVec {
	return prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "signalbox_alert_notifications_total", Help: "Attempts of this node to deliver an alert notification, by outcome: sent or failed.",
	}, []string{"notifier", "outcome"})
}

// Describe implements [prometheus.Collector].
func (m *Manager) Describe(out chan<- *prometheus.Desc) {
	out <- firingDesc()
	m.notifications.Describe(out)
}

// Collect implements [prometheus.Collector].
func (m *Manager) Collect(out chan<- prometheus.Metric) {
	firing := map[string]float64{healthapi.HealthWarning: 0, healthapi.HealthCritical: 0}
	unlock := m.lock()
	for _, in := range m.state.Incidents {
		if in.open() {
			firing[in.Severity]++
		}
	}
	unlock()
	for severity, count := range firing {
		out <- prometheus.MustNewConstMetric(firingDesc(), prometheus.GaugeValue, count, severity)
	}
	m.notifications.Collect(out)
}
