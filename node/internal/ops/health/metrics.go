package health

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/node/wire/healthapi"
)

// scrapeCache limits how often scrapes cause an evaluation.
const scrapeCache = 10 * time.Second

var (
	stateDesc = prometheus.NewDesc("signalbox_health_state",
		"Health of the cluster: 0 is ok, 1 is warning, 2 is critical. Every node reports the cluster's state.", nil, nil)
	findingsDesc = prometheus.NewDesc("signalbox_health_findings",
		"Objects for which an enabled alert rule currently holds, by rule and severity. Every node reports the cluster's number.", []string{"rule", "severity"}, nil)
	uncheckedDesc = prometheus.NewDesc("signalbox_health_unchecked_conditions",
		"Conditions that could not be fully evaluated, for example because the ODB or a node is unavailable.", nil, nil)
)

// Describe implements prometheus.Collector.
func (*Monitor) Describe(to chan<- *prometheus.Desc) {
	to <- stateDesc
	to <- findingsDesc
	to <- uncheckedDesc
}

// Collect implements prometheus.Collector. It waits for at most one evaluation.
func (m *Monitor) Collect(to chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout+time.Second/2)
	defer cancel()
	h := m.check(ctx, scrapeCache)
	counts := map[[2]string]float64{}
	for _, r := range m.Rules() {
		if !r.Disabled {
			counts[[2]string{r.Name, r.Severity}] = 0
		}
	}
	for _, f := range h.Findings {
		counts[[2]string{f.Rule, f.Severity}]++
	}
	for labels, n := range counts {
		to <- prometheus.MustNewConstMetric(findingsDesc, prometheus.GaugeValue, n, labels[:]...)
	}
	state := map[string]float64{healthapi.HealthWarning: 1, healthapi.HealthCritical: 2}[h.State]
	to <- prometheus.MustNewConstMetric(stateDesc, prometheus.GaugeValue, state)
	to <- prometheus.MustNewConstMetric(uncheckedDesc, prometheus.GaugeValue, float64(len(h.Unchecked)))
}
