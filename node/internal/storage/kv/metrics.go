package kv

import "github.com/prometheus/client_golang/prometheus"

// counts are what a Store tells of itself on /metrics.
type counts struct {
	commands *prometheus.CounterVec
	done     prometheus.Counter // of commands
}

func newCounts() counts {
	commands := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "signalbox_redis_commands_total", Help: "Redis commands sent by this node, by outcome: done, refused or failed.",
	}, []string{"outcome"})
	return counts{commands, commands.WithLabelValues("done")}
}

// count counts commands by what became of them.
func (c counts) count(commands int, replies []any, err error) {
	if err != nil {
		c.commands.WithLabelValues("failed").Add(float64(commands))
		return
	}
	refused := 0
	for _, reply := range replies {
		if _, is := reply.(Error); is {
			refused++
		}
	}
	if refused > 0 {
		c.commands.WithLabelValues("refused").Add(float64(refused))
	}
	c.done.Add(float64(commands - refused))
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
	size := s.own.Size()
	to <- prometheus.MustNewConstMetric(keysDesc, prometheus.GaugeValue, float64(size.Keys))
	to <- prometheus.MustNewConstMetric(memoryDesc, prometheus.GaugeValue, float64(size.Bytes))
}
