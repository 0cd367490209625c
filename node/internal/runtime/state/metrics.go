package state

import "github.com/prometheus/client_golang/prometheus"

// cacheFigures describes what is counted of caches.
var cacheFigures = struct{ hits, misses, evicted, items, bytes *prometheus.Desc }{
	hits:    cacheFigure("hits_total", "Cache hits by services on this node."),
	misses:  cacheFigure("misses_total", "Cache misses by services on this node."),
	evicted: cacheFigure("evictions_total", "Items that this node evicted from the cache to free space."),
	items:   cacheFigure("items", "Items cached in this node's memory."),
	bytes:   cacheFigure("bytes", "Size of the items cached in this node's memory, including keys, in bytes."),
}

func cacheFigure(name, help string) *prometheus.Desc {
	return prometheus.NewDesc("signalbox_cache_"+name, help, []string{"cache"}, nil)
}

func describeCaches(to chan<- *prometheus.Desc) {
	f := cacheFigures
	for _, d := range []*prometheus.Desc{f.hits, f.misses, f.evicted, f.items, f.bytes} {
		to <- d
	}
}

func (s *caches) collect(to chan<- prometheus.Metric) {
	f := cacheFigures
	for _, c := range *s.all.Load() {
		to <- prometheus.MustNewConstMetric(f.hits, prometheus.CounterValue, float64(c.hits.Load()), c.name)
		to <- prometheus.MustNewConstMetric(f.misses, prometheus.CounterValue, float64(c.misses.Load()), c.name)
		to <- prometheus.MustNewConstMetric(f.evicted, prometheus.CounterValue, float64(c.evicted.Load()), c.name)
		if l, own := c.keeper.(*local); own {
			items, bytes := l.size()
			to <- prometheus.MustNewConstMetric(f.items, prometheus.GaugeValue, float64(items), c.name)
			to <- prometheus.MustNewConstMetric(f.bytes, prometheus.GaugeValue, float64(bytes), c.name)
		}
	}
}
