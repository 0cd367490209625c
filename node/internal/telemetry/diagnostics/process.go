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

	"signalbox.internal/odb"
)

// What a process tells, beside its profiles.
const (
	System     = "system"     // facts, as JSON
	Metrics    = "metrics"    // in Prometheus' text format
	Goroutines = "goroutines" // what each does, as text; without any value
)

// Profiles are the kinds of profiles, for go tool pprof: where the time goes, what is in
// memory, what was taken since the start, what goroutines wait for.
var Profiles = []string{"cpu", "heap", "allocs", "goroutine"}

// Longest is how long a profile of the processor may take.
const Longest = time.Minute

// Process is this node's. Any number of goroutines may use it.
type Process struct {
	Disk     func() string // which the node's folder is on
	Version  string
	Started  time.Time
	Metrics  func() prometheus.Gatherer
	Settings map[string]string // without credentials

	profiling sync.Mutex // the processor has one profile at a time
}

// question is what a process is asked.
type question struct {
	What    string        `json:"what"`
	Profile bool          `json:"profile,omitempty"`
	For     time.Duration `json:"for,omitempty"` // of a profile of the processor
}

// answer tells what is asked; a profile of the processor takes its time.
func (p *Process) answer(ctx context.Context, q question) ([]byte, error) {
	var out bytes.Buffer
	switch {
	case q.Profile && q.What == "cpu":
		return p.cpu(ctx, q.For)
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
		return json.MarshalIndent(p.system(), "", "  ")
	}
	return nil, odb.Errorf(odb.Invalid, "inspect the process", "", "unknown profile %.50q; available profiles are %s", q.What, strings.Join(Profiles, ", "))
}

// cpu watches the processor for a time.
func (p *Process) cpu(ctx context.Context, d time.Duration) ([]byte, error) {
	if d <= 0 || d > Longest {
		return nil, odb.Errorf(odb.Invalid, "collect CPU profile", "", "the duration is %s; it must be greater than 0 and at most %s", d, Longest)
	}
	busy := odb.Errorf(odb.Conflict, "collect CPU profile", "", "another profile is being collected; try again when it has finished")
	if !p.profiling.TryLock() {
		return nil, busy
	}
	defer p.profiling.Unlock()
	var out bytes.Buffer
	if err := pprof.StartCPUProfile(&out); err != nil {
		return nil, busy // by another node in this process
	}
	end := time.NewTimer(d)
	defer end.Stop()
	select {
	case <-end.C:
	case <-ctx.Done():
	}
	pprof.StopCPUProfile()
	return out.Bytes(), context.Cause(ctx)
}
