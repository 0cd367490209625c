package quickjs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/library"
	"signalbox.internal/node/service"
)

// defaultLoadTimeout only has to end an endless loop. It is elapsed time and includes compiling, so it must leave room
// for a small host that is busy.
const defaultLoadTimeout = 30 * time.Second

// Config says what the engine may use.
type Config struct {
	Log          *slog.Logger  // nil means slog.Default()
	MemoryPerVM  int64         // bytes that one virtual machine may allocate; 0 means 32 MiB
	Memory       int64         // bytes that running calls may use together; more calls wait; 0 means 1 GiB
	StackSize    int           // depth of calls in a script; 0 means 4000
	MaxVMs       int           // concurrent root calls of one package; more wait; 0 means as many as Memory allows
	MaxVMsNode   int           // concurrent root calls of all packages; more wait; 0 means as many as Memory allows
	IdleVMs      int           // machines that a package keeps although nobody uses them; 0 means 1
	IdleAfter    time.Duration // when the others are closed; 0 means a minute
	RecycleAfter int           // calls after which a machine is replaced; 0 means 10,000
	LoadTimeout  time.Duration // longest time that the top level of a package, or one expression of a model, may run; 0 means 30s
	StuckAfter   time.Duration // from the deadline until a script that cannot be interrupted is left behind; 0 means 2s

	// Models compiles the integration.yaml that a package imports. Without it, such a package cannot be loaded.
	Models pipeline.Loader
}

func (c Config) withDefaults() Config {
	c.Log = cmp.Or(c.Log, slog.Default()).With("component", "quickjs")
	c.MemoryPerVM = cmp.Or(c.MemoryPerVM, 32<<20)
	c.StackSize = cmp.Or(c.StackSize, 4000)
	c.Memory = cmp.Or(c.Memory, 1<<30)
	c.IdleVMs = cmp.Or(c.IdleVMs, 1)
	c.IdleAfter = cmp.Or(c.IdleAfter, time.Minute)
	c.RecycleAfter = cmp.Or(c.RecycleAfter, 10_000)
	c.LoadTimeout = cmp.Or(c.LoadTimeout, defaultLoadTimeout)
	c.StuckAfter = cmp.Or(c.StuckAfter, 2*time.Second)
	return c
}

func (c Config) check() error {
	return errors.Join(
		checkThat(c.MemoryPerVM >= minMemoryPerVM, "MemoryPerVM is %d bytes; the minimum is 2 MiB", c.MemoryPerVM),
		checkThat(c.StackSize >= 200 && c.StackSize <= 5000, "StackSize is %d; expected 200 to 5000", c.StackSize),
		checkThat(c.MaxVMs >= 0 && c.MaxVMsNode >= 0 && c.Memory > 0, "MaxVMs, MaxVMsNode and Memory must not be negative"),
		checkThat(c.IdleVMs >= 0 && c.IdleAfter > 0 && c.RecycleAfter > 0, "IdleVMs, IdleAfter and RecycleAfter must not be negative"),
		checkThat(c.LoadTimeout > 0 && c.StuckAfter > 0, "LoadTimeout and StuckAfter must not be negative"),
	)
}

func checkThat(ok bool, format string, args ...any) error {
	if ok {
		return nil
	}
	return fmt.Errorf(format, args...)
}

// keptFactor is how many machines may exist for each call that is admitted:
// nested calls are not admitted, so that a tree of calls cannot wait for itself,
// and need a bound of their own.
const keptFactor = 4

const (
	minMemoryPerVM = 2 << 20
	maxKeptIdle    = 64 // VMs of all packages that stay open without calls
)

// Engine loads packages and runs their calls. Its methods may be called by any
// number of goroutines.
type Engine struct {
	cfg       Config
	log       *slog.Logger
	library   engine.Library
	admission admission
	live      atomic.Int64 // machines that exist
	liveSize  int64        // their size when idle, in bytes
	counting  sync.Mutex   // guards liveSize and changes to live
	stuck     atomic.Int64 // machines that cannot be stopped
	making    sync.Mutex   // held while room is made for a machine
	pace      *pace

	mu      sync.Mutex
	modules map[*module]struct{}
	closed  bool
}

// New returns an engine. Close it in the end.
func New(cfg Config) (*Engine, error) {
	cfg = cfg.withDefaults()
	if err := cfg.check(); err != nil {
		return nil, fmt.Errorf("quickjs config: %w", err)
	}
	e := &Engine{
		cfg: cfg, log: cfg.Log, library: library.Ops(),
		admission: admission{budget: cfg.Memory, maxPackage: cfg.MaxVMs, maxNode: cfg.MaxVMsNode},
		pace:      newPace(func() int { return runtime.GOMAXPROCS(0) }), modules: map[*module]struct{}{},
	}
	return e, nil
}

// errTooMany says that no further machine may be made.
var errTooMany = errors.New("the node has reached its limit of virtual machines")

// newMachine starts a machine of typical size.
func (e *Engine) newMachine() (*machine, error) { return e.newMachineOf(typicalMachine) }

// newMachineOf starts a machine that will occupy size bytes when idle, within the node's limits.
func (e *Engine) newMachineOf(size int64) (*machine, error) {
	if e.isClosed() {
		return nil, service.Errorf(http.StatusServiceUnavailable, service.CodeBusy, "the engine is closed")
	}
	if !e.reserve(size) && !e.makeRoom(size) {
		return nil, errTooMany
	}
	return start(limits{memory: e.cfg.MemoryPerVM, stack: e.cfg.StackSize, grace: e.cfg.StuckAfter}, e.cfg.Models, func(err error) {
		e.release(size)
		if err != nil {
			e.log.Error("virtual machine leaked memory", slog.Any("error", err))
		}
	})
}

// reserve counts a machine that is about to be created; false if there are too many. Idle
// machines and those of nested calls may exceed the memory budget of calls by half.
func (e *Engine) reserve(size int64) bool {
	e.counting.Lock()
	defer e.counting.Unlock()
	live := e.live.Load()
	if live >= keptFactor && e.liveSize+size > e.cfg.Memory/2*3 || e.cfg.MaxVMsNode > 0 && live >= int64(e.cfg.MaxVMsNode*keptFactor) {
		return false
	}
	e.live.Add(1)
	e.liveSize += size
	return true
}

func (e *Engine) release(size int64) {
	e.counting.Lock()
	defer e.counting.Unlock()
	e.live.Add(-1)
	e.liveSize -= size
}

// makeRoom closes all idle machines and reserves one. A closed machine counts
// until its memory is free; who comes meanwhile waits here instead of being refused.
func (e *Engine) makeRoom(size int64) bool {
	e.making.Lock()
	defer e.making.Unlock()
	if e.reserve(size) {
		return true
	}
	for _, m := range e.sweep(0, 0) {
		<-m.ended
	}
	return e.reserve(size)
}

func (e *Engine) isClosed() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.closed
}

// Stats says what the engine uses now.
type Stats struct {
	Packages int   // loaded
	VMs      int64 // virtual machines that exist
	Idle     int   // of these: waiting for a call
	Stuck    int64 // of these: past their deadline, and nothing can stop them
}

// Stats returns what the engine uses now.
func (e *Engine) Stats() Stats {
	s := Stats{VMs: e.live.Load(), Stuck: e.stuck.Load()}
	for _, m := range e.list() {
		if !m.program.isolated {
			s.Packages++
		}
		s.Idle += m.pool.size()
	}
	return s
}

func (e *Engine) list() []*module {
	e.mu.Lock()
	defer e.mu.Unlock()
	list := make([]*module, 0, len(e.modules))
	for m := range e.modules {
		list = append(list, m)
	}
	return list
}

// Run closes machines that nobody uses, until ctx ends.
func (e *Engine) Run(ctx context.Context) error {
	tick := time.NewTicker(max(e.cfg.IdleAfter/4, time.Millisecond))
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
			e.sweep(e.cfg.IdleAfter, e.cfg.IdleVMs)
		}
	}
}

// sweep closes machines that have been idle for longer than after. Each package
// keeps up to keep of them, as long as the node has not too many idle ones. It
// returns those that it closed.
func (e *Engine) sweep(after time.Duration, keep int) []*machine {
	var closed []*machine
	most := min(int(e.cfg.Memory/typicalMachine/reserveShare), maxKeptIdle)
	if e.cfg.MaxVMsNode > 0 {
		most = min(most, e.cfg.MaxVMsNode/keptFactor)
	}
	for _, m := range e.list() {
		swept, kept := m.pool.sweep(time.Now().Add(-after), max(0, min(keep, most)))
		closed, most = append(closed, swept...), most-kept
	}
	return closed
}

// Close closes every package. Calls under way keep their machines until they
// end; Close does not wait for them. What needs a new machine is refused.
func (e *Engine) Close() {
	e.mu.Lock()
	e.closed = true
	e.mu.Unlock()
	for _, m := range e.list() {
		m.Close()
	}
}
