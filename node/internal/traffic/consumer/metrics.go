package consumer

import (
	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/wire/channelapi"
)

type metrics struct {
	settled, reconnects                    *prometheus.CounterVec
	up, inFlight, waiting, backlog, oldest *prometheus.Desc
}

// counters holds the Prometheus counters of one channel.
type counters struct {
	settled    [connector.Returned + 1]prometheus.Counter // by verdict
	reconnects prometheus.Counter
}

func newMetrics() *metrics {
	gauge := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc(name, help, []string{"channel"}, nil)
	}
	return &metrics{
		settled: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "signalbox_consumer_settled_total", Help: "Messages settled with their source, by verdict: done, dead or returned.",
		}, []string{"channel", "verdict"}),
		reconnects: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "signalbox_consumer_reconnects_total", Help: "Attempts to reconnect a channel to its source after a failure.",
		}, []string{"channel"}),
		up:       gauge("signalbox_consumer_up", "1 if the channel consumes messages on this node; 0 if it is down, paused or on standby."),
		inFlight: gauge("signalbox_consumer_in_flight", "Messages that the channel is processing on this node."),
		waiting:  gauge("signalbox_consumer_waiting", "Messages on this node that wait for their turn, a retry or an outgoing connection."),
		backlog:  gauge("signalbox_consumer_backlog_messages", "Messages that wait at the channel's source, for all nodes; for a device, the readings in this node's buffer."),
		oldest:   gauge("signalbox_consumer_backlog_oldest_seconds", "Age of the oldest message at the channel's source; 0 if there is none or it is unknown."),
	}
}

func (m *metrics) countersFor(channel string) counters {
	c := counters{reconnects: m.reconnects.WithLabelValues(channel)}
	for verdict, name := range map[connector.Verdict]string{connector.Done: "done", connector.Dead: "dead", connector.Returned: "returned"} {
		c.settled[verdict] = m.settled.WithLabelValues(channel, name)
	}
	return c
}

// forget deletes the settlement and reconnect series of a removed channel.
func (m *metrics) forget(channel string) {
	m.settled.DeletePartialMatch(prometheus.Labels{"channel": channel})
	m.reconnects.DeleteLabelValues(channel)
}

// Describe implements [prometheus.Collector].
func (m *Manager) Describe(to chan<- *prometheus.Desc) {
	m.records.Describe(to)
	m.metrics.settled.Describe(to)
	m.metrics.reconnects.Describe(to)
	for _, desc := range []*prometheus.Desc{m.metrics.up, m.metrics.inFlight, m.metrics.waiting, m.metrics.backlog, m.metrics.oldest} {
		to <- desc
	}
}

// Collect implements [prometheus.Collector].
func (m *Manager) Collect(to chan<- prometheus.Metric) {
	m.records.Collect(to)
	m.metrics.settled.Collect(to)
	m.metrics.reconnects.Collect(to)
	for _, s := range m.Status() {
		gauge := func(desc *prometheus.Desc, value float64) {
			to <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value, s.Channel)
		}
		up := 0.0
		if s.State == channelapi.ChannelUp {
			up = 1
		}
		gauge(m.metrics.up, up)
		gauge(m.metrics.inFlight, float64(s.InFlight))
		gauge(m.metrics.waiting, float64(s.Waiting))
		if s.Backlog != nil {
			gauge(m.metrics.backlog, float64(s.Backlog.Messages))
			gauge(m.metrics.oldest, s.Backlog.OldestSeconds)
		}
	}
}
