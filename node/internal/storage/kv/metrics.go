package kv

import "github.com/prometheus/client_golang/prometheus"

// commandCounters holds the command metrics of a Store.
type commandCounters struct {
	commands *prometheus.CounterVec
	done     prometheus.Counter // commands with the outcome "done"
}

func newCommandCounters() commandCounters {
	commands := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "signalbox_redis_commands_total", Help: "Redis commands sent by this node, by outcome: done, refused or failed.",
	}, []string{"outcome"})
	return commandCounters{commands, commands.WithLabelValues("done")}
}

// count records the outcomes of one call's commands.
func (c commandCounters) count(commandCount int, replies []any, err error) {
	if err != nil {
		c.commands.WithLabelValues("failed").Add(float64(commandCount))
		return
	}
	rejected := 0
	for _, reply := range replies {
		if _, ok := reply.(Error); ok {
			rejected++
		}
	}
	if rejected > 0 {
		c.commands.WithLabelValues("refused").Add(float64(rejected))
	}
	c.done.Add(float64(commandCount - rejected))
}

var (
	upDesc     = prometheus.NewDesc("signalbox_redis_up", "1 if this node can reach Redis, otherwise 0.", []string{"kind"}, nil)
	keysDesc   = prometheus.NewDesc("signalbox_redis_embedded_keys", "Number of keys in the embedded Redis on this node.", nil, nil)
	memoryDesc = prometheus.NewDesc("signalbox_redis_embedded_memory_bytes", "Approximate memory used by the embedded Redis on this node, in bytes.", nil, nil)
)

// Describe implements prometheus.Collector.
func (s *Store) Describe(to chan<- *prometheus.Desc) {
	s.commands.Describe(to)
	to <- upDesc
	to <- keysDesc
	to <- memoryDesc
}

// Collect implements prometheus.Collector.
func (s *Store) Collect(to chan<- prometheus.Metric) {
	s.commands.Collect(to)
	state, up := s.State(), 1.0
	if state.Err != nil {
		up = 0
	}
	to <- prometheus.MustNewConstMetric(upDesc, prometheus.GaugeValue, up, state.Kind)
	size := s.local.Size()
	to <- prometheus.MustNewConstMetric(keysDesc, prometheus.GaugeValue, float64(size.Keys))
	to <- prometheus.MustNewConstMetric(memoryDesc, prometheus.GaugeValue, float64(size.Bytes))
}
