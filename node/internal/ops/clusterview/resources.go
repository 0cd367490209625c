package clusterview

import (
	"math"
	"runtime"
	"runtime/metrics"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"signalbox.internal/node/internal/platform/diskspace"
	"signalbox.internal/node/internal/telemetry/stats"
	"signalbox.internal/node/wire/nodeapi"
)

// usageEvery is the shortest period over which CPU usage is averaged.
const usageEvery = 2 * time.Second

// usage is the last measurement of this process. It is renewed on request only.
type usage struct {
	mu         sync.Mutex
	process    *prometheus.Registry
	at         time.Time
	cpuSeconds float64
	last       *nodeapi.NodeResources
}

// resources returns this node's resource usage. CPU usage is the average since the previous measurement.
func (c *Cluster) resources() *nodeapi.NodeResources {
	u := &c.usage
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.process == nil {
		u.process, u.at = prometheus.NewRegistry(), c.cfg.Self.Started
		u.process.MustRegister(collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	} else if time.Since(u.at) < usageEvery {
		return u.last
	}
	r := &nodeapi.NodeResources{CPUs: runtime.GOMAXPROCS(0), MemoryLimitBytes: c.cfg.Memory, RequestsPerSecond: c.cfg.Recorder.Recent(stats.Channel).PerSecond}
	now := time.Now()
	cpuSeconds, memory := u.read()
	r.MemoryBytes = memory
	if elapsed := now.Sub(u.at).Seconds(); elapsed > 0 {
		r.CPUPercent = min(100, math.Round(1000*(cpuSeconds-u.cpuSeconds)/elapsed/float64(r.CPUs))/10)
	}
	disk := diskspace.Of(c.cfg.Dir)
	r.DiskUsedBytes, r.DiskTotalBytes = disk.Used, disk.Total()
	u.at, u.cpuSeconds, u.last = now, cpuSeconds, r
	return r
}

// read returns the process's CPU time and resident memory. Where the system does not report the
// latter, it returns the memory of the Go runtime.
func (u *usage) read() (cpuSeconds float64, memory int64) {
	cpuSeconds = u.cpuSeconds
	families, _ := u.process.Gather() // a metric that cannot be read is absent
	for _, f := range families {
		switch f.GetName() {
		case "process_cpu_seconds_total":
			cpuSeconds = f.GetMetric()[0].GetCounter().GetValue()
		case "process_resident_memory_bytes":
			memory = int64(f.GetMetric()[0].GetGauge().GetValue())
		}
	}
	if memory == 0 {
		s := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
		metrics.Read(s)
		memory = int64(s[0].Value.Uint64() - s[1].Value.Uint64())
	}
	return cpuSeconds, memory
}
