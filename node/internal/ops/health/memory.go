package health

import (
	"strings"
	"time"

	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/wire/healthapi"
)

// memoryLifetime is the longest gap between two evaluations across which a finding counts as
// uninterrupted.
const memoryLifetime = time.Minute

// memory is the start times of an evaluation's findings. Nodes pass it on, and each evaluation
// continues the cluster's newest one, so that all nodes report the same times.
type memory struct {
	Age        time.Duration        `json:"age"`
	State      string               `json:"state"`
	StateSince time.Time            `json:"state_since"`
	Since      map[string]time.Time `json:"since,omitempty"` // by [memoryKey]

	Covered map[string]coverage `json:"covered,omitempty"` // by [memoryKey]
}

func memoryKey(f healthapi.Finding) string {
	return f.Condition + "/" + f.Rule + "/" + f.Kind + "/" + f.Name
}

// recall returns the memory of a result with its current age. A nil result is older than any other.
func (r *result) recall() memory {
	if r == nil {
		return memory{Age: 1<<63 - 1}
	}
	m := r.memory
	m.Age = time.Since(r.at)
	return m
}

func newestMemory(own *result, nodes []nodeReport) memory {
	newest := own.recall()
	for _, n := range nodes {
		if n.Memory != nil && n.Memory.Age < newest.Age {
			newest = *n.Memory
		}
	}
	if newest.Age > memoryLifetime {
		newest.Since = nil
	}
	return newest
}

// knows reports whether any rule had a finding of the same condition and object.
func (m memory) knows(f healthapi.Finding) bool {
	for key := range m.Since {
		if strings.HasPrefix(key, f.Condition+"/") && strings.HasSuffix(key, "/"+f.Kind+"/"+f.Name) {
			return true
		}
	}
	return false
}

// isEstablished reports whether a finding has held long enough to have fired an alert.
func (m memory) isEstablished(f healthapi.Finding, now time.Time) bool {
	since, known := m.Since[memoryKey(f)]
	return known && now.Sub(since).Seconds() >= max(f.ForSeconds, startGrace.Seconds())
}

// date sets the start of each finding: the remembered one, else that of its source, else now.
// The returned memory also retains the findings that could not be checked.
func (m memory) date(findings []healthapi.Finding, gaps []healthapi.HealthGap, now time.Time) memory {
	next := memory{Since: make(map[string]time.Time, len(findings))}
	for key, since := range m.Since {
		condition, rest, _ := strings.Cut(key, "/")
		if _, object, _ := strings.Cut(rest, "/"); WhyUnchecked(gaps, condition, object) != "" {
			next.Since[key] = since
		}
	}
	for i, f := range findings {
		key := memoryKey(f)
		since, known := m.Since[key]
		if !known {
			since = instant.Earliest(f.Since, now).UTC().Truncate(time.Millisecond)
		}
		if isFuture(since, now) {
			since = now.UTC().Truncate(time.Millisecond)
		}
		findings[i].Since, next.Since[key] = since, since
	}
	return next
}

// isFuture reports whether a start time was recorded while a clock was ahead. It would postpone alerts.
func isFuture(since, now time.Time) bool { return since.Sub(now) > time.Minute }

// enter sets the cluster's state from sorted findings.
func (m *memory) enter(before memory, findings []healthapi.Finding, now time.Time) {
	m.State, m.StateSince = healthapi.HealthOK, now.UTC().Truncate(time.Millisecond)
	if len(findings) > 0 {
		m.State = findings[0].Severity
	}
	if m.State == before.State && !isFuture(before.StateSince, now) {
		m.StateSince = before.StateSince
	}
}
