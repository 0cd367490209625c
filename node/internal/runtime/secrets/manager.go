package secrets

import (
	"context"
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"

	"signalbox.internal/node/internal/platform/redact"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

// Config is what a manager needs.
type Config struct {
	Open    func(kind, name, pointer string, secret odb.Secret) (string, error)
	Masked  *redact.Values // receives the current and the earlier values
	Cursors odb.Cursors    // stores the earlier values; it must encrypt them
	Leases  odb.Leases
	Log     *slog.Logger
}

// Manager applies the secret definitions. It is safe for concurrent use.
type Manager struct {
	cfg     Config
	snap    atomic.Pointer[odb.Snapshot]
	changed chan struct{} // requests a synchronization of the history

	mu      sync.Mutex
	current map[string]version // the last value that was read, by name
	seen    history            // masked in addition to the current values
	unsaved []string           // encrypted values that the ODB's history may lack
}

// version is one value of a secret.
type version struct {
	value string
	inODB bool // false for values from the host, which stay out of the stored history too
}

// New returns a manager without secrets.
func New(cfg Config) *Manager {
	return &Manager{cfg: cfg, changed: make(chan struct{}, 1), current: map[string]version{}}
}

// Apply activates the secrets of a snapshot, and reports those that this node cannot read. They do
// not retain their previous state, because a revoked grant must always apply.
func (m *Manager) Apply(ctx context.Context, snap *odb.Snapshot) (problems []odb.Problem) {
	if m.snap.Swap(snap) == nil {
		m.preload(ctx)
	}
	for _, d := range odb.Each[*odb.SecretSpec](snap) {
		if _, err := m.open(d.Name, d.S); err != nil {
			problems = append(problems, odb.Problem{Kind: d.Kind, Name: d.Name, Reason: err.Error()})
		}
	}
	return problems
}

// Lookup implements [Lookup]. The current grants apply to the package of the running service, whoever
// called it and whichever version it is.
func (m *Manager) Lookup(c *service.Call, name string, reveal bool) (string, error) {
	const status = http.StatusInternalServerError
	spec := m.find(name)
	switch {
	case spec == nil:
		return "", service.Errorf(status, CodeNotFound, "secret %.100q not found; create it or correct the name", name)
	case !slices.Contains(spec.Packages, c.Package()):
		return "", service.Errorf(status, CodeDenied, "the secret %q is not granted to the package %s; add the package to the secret's packages", name, c.Package())
	case reveal && !spec.Readable:
		return "", service.Errorf(status, CodeDenied, "the secret %q is not readable; pass a reference to hmac or to an HTTP request, or make it readable", name)
	}
	value, err := m.open(name, spec)
	if err != nil {
		failure := service.Errorf(http.StatusServiceUnavailable, CodeUnavailable, "the secret %q cannot be read on this node", name)
		failure.Cause = err
		return "", failure
	}
	return value, nil
}

func (m *Manager) find(name string) *odb.SecretSpec {
	snap := m.snap.Load()
	if snap == nil {
		return nil
	}
	spec, _ := odb.Find[*odb.SecretSpec](snap, odb.KindSecret, name)
	return spec
}

// open reads a value, and masks it before anyone receives it. A file can change at any time.
func (m *Manager) open(name string, spec *odb.SecretSpec) (string, error) {
	value, err := m.cfg.Open(odb.KindSecret, name, "/value", spec.Value)
	if err != nil {
		return "", err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	previous, next := m.current[name], version{value, !spec.Value.IsOutside()}
	if previous == next {
		return value, nil
	}
	m.current[name] = next
	m.mask(m.seen.with(previous.value, value))
	for _, v := range []version{previous, next} { // the history may have dropped a long-lived value
		if v.inODB {
			m.unsaved = append(m.unsaved, v.value)
			m.requestSync()
		}
	}
	return value, nil
}

// mask masks the current values and those of seen. The caller holds mu.
func (m *Manager) mask(seen history) {
	m.seen = seen
	values := slices.Clone(seen)
	for _, v := range m.current {
		values = append(values, v.value)
	}
	m.cfg.Masked.Set(values)
}

// Take masks a finished exchange. It implements [trace.Sink], and must precede the other sinks.
func (m *Manager) Take(e *trace.Exchange) {
	if m.cfg.Masked.Empty() {
		return
	}
	mask := m.cfg.Masked.Mask
	e.Path, e.User, e.Fault.Message = mask(e.Path), mask(e.User), mask(e.Fault.Message)
	e.Fault.Cause = e.Fault.Cause.Map(mask)
	spans, _ := e.Spans()
	for i := range spans {
		s := &spans[i]
		s.Target, s.Result, s.Fault.Message = mask(s.Target), mask(s.Result), mask(s.Fault.Message)
		s.Fault.Cause = s.Fault.Cause.Map(mask)
	}
}
