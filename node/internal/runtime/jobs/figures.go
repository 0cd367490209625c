package jobs

import (
	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/odb"
)

// figures are what /metrics has of the schedule. Runs are counted by the leader that writes
// them down, so the sum over all nodes is that of the cluster.
type figures struct {
	runs    *prometheus.CounterVec
	delay   prometheus.Histogram
	leader  *prometheus.Desc
	term    *prometheus.Desc
	tick    *prometheus.Desc
	running *prometheus.Desc
	waiting *prometheus.Desc
}

func newFigures() figures {
	gauge := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc("signalbox_scheduler_"+name, help, nil, nil)
	}
	return figures{
		runs: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "signalbox_scheduler_runs_total", Help: "Finished or skipped job runs, by outcome.",
		}, []string{"state"}),
		delay: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "signalbox_scheduler_delay_seconds", Help: "Delay between the scheduled time and the start of a run, in seconds.",
			Buckets: []float64{.01, .025, .05, .1, .25, .5, 1, 2.5, 10, 60, 600, 3600},
		}),
		leader:  gauge("leader", "1 if this node is the scheduler leader, otherwise 0."),
		term:    gauge("term", "Current leadership term, as seen by this node."),
		tick:    gauge("last_tick_timestamp_seconds", "Time when the leader last checked for due jobs, as a Unix timestamp. Reported only by the leader."),
		running: gauge("running", "Job runs in progress. Reported only by the leader."),
		waiting: gauge("waiting", "Job runs waiting to start. Reported only by the leader."),
	}
}

// count takes a run that is over.
func (f *figures) count(r odb.Run) {
	f.runs.WithLabelValues(string(r.State)).Inc()
	if !r.Started.IsZero() && r.Attempt <= 1 {
		f.delay.Observe(max(0, r.Started.Sub(r.Planned).Seconds()))
	}
}

// Describe implements prometheus.Collector.
func (s *Schedule) Describe(out chan<- *prometheus.Desc) {
	f := &s.figures
	f.runs.Describe(out)
	f.delay.Describe(out)
	for _, d := range []*prometheus.Desc{f.leader, f.term, f.tick, f.running, f.waiting} {
		out <- d
	}
}

// Collect implements prometheus.Collector.
func (s *Schedule) Collect(out chan<- prometheus.Metric) {
	f, now := &s.figures, s.scheduler.Status()
	f.runs.Collect(out)
	f.delay.Collect(out)
	gauge := func(d *prometheus.Desc, value float64) {
		out <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value)
	}
	gauge(f.term, float64(now.Term))
	if !now.Leads {
		gauge(f.leader, 0)
		return
	}
	gauge(f.leader, 1)
	gauge(f.running, float64(now.Running))
	gauge(f.waiting, float64(now.Waiting))
	if !now.LastTick.IsZero() {
		gauge(f.tick, float64(now.LastTick.UnixMilli())/1000)
	}
}
