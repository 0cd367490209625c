package topics

import (
	"cmp"

	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/node/service"
)

type metrics struct {
	published, duplicates, rejected  *prometheus.CounterVec
	forwarded                        *prometheus.CounterVec
	expired                          prometheus.Counter
	messages, delayed, bytes, oldest *prometheus.Desc
}

func newMetrics() *metrics {
	counter := func(name, help, label string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Name: "signalbox_topic_" + name, Help: help}, []string{label})
	}
	gauge := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc("signalbox_topic_backlog_"+name, help+" All nodes report the same value.", []string{"topic", "channel"}, nil)
	}
	return &metrics{
		published:  counter("published_total", "Messages that this node stored. The topic is empty for asynchronous HTTP channels.", "topic"),
		duplicates: counter("duplicates_total", "Messages that this node ignored because their ID was already accepted.", "topic"),
		rejected:   counter("rejected_total", "Publications that failed on this node, by error code.", "code"),
		forwarded:  counter("forwarded_total", "Messages that this node passed to another node to share its transactions, by result. Unless that is committed, this node then wrote them itself.", "result"),
		expired:    prometheus.NewCounter(prometheus.CounterOpts{Name: "signalbox_topic_expired_total", Help: "Messages that this node removed from pull subscriptions because their expiration had passed."}),
		messages:   gauge("messages", "Messages of a subscription that are waiting or being processed."),
		delayed:    gauge("delayed_messages", "Messages of a subscription that are not yet due."),
		bytes:      gauge("bytes", "Stored size of a subscription's messages."),
		oldest:     gauge("oldest_seconds", "Age of a subscription's oldest message that is due."),
	}
}

func (m *metrics) countAccepted(topic string, duplicate bool) {
	if duplicate {
		m.duplicates.WithLabelValues(topic).Inc()
	} else {
		m.published.WithLabelValues(topic).Inc()
	}
}

// countRejected counts a failed publication, unless err is nil, and returns err.
func (m *metrics) countRejected(err error) error {
	if err != nil {
		m.rejected.WithLabelValues(service.AsError(err).Code).Inc()
	}
	return err
}

// Describe implements prometheus.Collector.
func (m *Manager) Describe(ch chan<- *prometheus.Desc) {
	x := m.metrics
	for _, c := range []*prometheus.CounterVec{x.published, x.duplicates, x.rejected, x.forwarded} {
		c.Describe(ch)
	}
	x.expired.Describe(ch)
	for _, d := range []*prometheus.Desc{x.messages, x.delayed, x.bytes, x.oldest} {
		ch <- d
	}
}

// Collect implements prometheus.Collector. The backlog gauges come from the latest poll.
func (m *Manager) Collect(ch chan<- prometheus.Metric) {
	x, routes := m.metrics, m.routes.Load()
	for _, c := range []*prometheus.CounterVec{x.published, x.duplicates, x.rejected, x.forwarded} {
		c.Collect(ch)
	}
	x.expired.Collect(ch)
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, o := range m.queues {
		s := routes.describe(o.state)
		for desc, value := range map[*prometheus.Desc]float64{x.messages: float64(s.Depth), x.delayed: float64(s.Delayed), x.bytes: float64(s.Bytes), x.oldest: s.Oldest} {
			ch <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value, s.Topic, cmp.Or(s.Channel, s.ID))
		}
	}
}
