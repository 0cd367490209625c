package diagnostics

import (
	"bytes"
	"context"
	"encoding/json"
	"runtime/pprof"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/expfmt"

	"signalbox.internal/node/config"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

// Reports that a process provides in addition to profiles.
const (
	System     = "system"     // system information as JSON
	Metrics    = "metrics"    // in the Prometheus text format
	Goroutines = "goroutines" // stack traces as text, without argument values
)

// Profiles lists the supported pprof profiles: CPU time, live memory, allocations since startup and
// goroutine stacks.
var Profiles = []string{"cpu", "heap", "allocs", "goroutine"}

// MaxProfileDuration is the maximum duration of a CPU profile.
const MaxProfileDuration = time.Minute

// Process inspects this node's process. It is safe for concurrent use.
type Process struct {
	Disk     func() string // describes the data directory's disk
	Version  string
	Started  time.Time
	Metrics  func() prometheus.Gatherer
	Settings []config.Origin

	profiling sync.Mutex // only one CPU profile can run at a time
}

// request selects a report or a profile.
type request struct {
	What     string        `json:"what"`              // kind of report or profile
	Profile  bool          `json:"profile,omitempty"` // What is one of Profiles
	Duration time.Duration `json:"for,omitempty"`     // duration of a CPU profile
}

// collect returns the requested report or profile. For a CPU profile it blocks for q.Duration.
func (p *Process) collect(ctx context.Context, q request) ([]byte, error) {
	var out bytes.Buffer
	switch {
	case q.Profile && q.What == "cpu":
		return p.cpuProfile(ctx, q.Duration)
	case q.Profile && slices.Contains(Profiles, q.What):
		err := pprof.Lookup(q.What).WriteTo(&out, 0)
		return out.Bytes(), err
	case q.What == Goroutines:
		err := pprof.Lookup("goroutine").WriteTo(&out, 1)
		return out.Bytes(), err
	case q.What == Metrics:
		families, err := p.Metrics().Gather()
		for _, f := range families {
			if _, werr := expfmt.MetricFamilyToText(&out, f); werr != nil {
				return nil, werr
			}
		}
		return out.Bytes(), err
	case q.What == System:
		return json.MarshalIndent(p.systemInfo(), "", "  ")
	}
	return nil, odb.Errorf(odb.Invalid, "inspect the process", "", "unknown profile %.50q; available profiles are %s", q.What, strings.Join(Profiles, ", "))
}

// cpuProfile profiles the CPU for d.
func (p *Process) cpuProfile(ctx context.Context, d time.Duration) ([]byte, error) {
	if d <= 0 || d > MaxProfileDuration {
		return nil, odb.Errorf(odb.Invalid, "collect CPU profile", "", "the duration is %s; it must be greater than 0 and at most %s", d, MaxProfileDuration)
	}
	busy := odb.Errorf(odb.Conflict, "collect CPU profile", "", "another profile is being collected; try again when it has finished")
	if !p.profiling.TryLock() {
		return nil, busy
	}
	defer p.profiling.Unlock()
	var out bytes.Buffer
	if err := pprof.StartCPUProfile(&out); err != nil {
		return nil, busy // another node in this process is profiling
	}
	backoff.Sleep(ctx, d)
	pprof.StopCPUProfile()
	return out.Bytes(), context.Cause(ctx)
}
