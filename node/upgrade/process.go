package upgrade

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"runtime/debug"
	"strings"
	"sync"
	"time"

	"signalbox.internal/node/internal/platform/binstore"
	"signalbox.internal/node/systemd"
	"signalbox.internal/node/wire/upgradeapi"
)

// Env is the environment variable by which a process hands its node to another one.
const Env = "SIGNALBOX_UPGRADE"

// lookEvery is how often it is looked whether work that must end has ended.
const lookEvery = 10 * time.Millisecond

// The default and the maximum of the wait for running work.
const (
	defaultWorkSeconds = 300
	maxWorkSeconds     = 86400
)

// ErrMakeRoom ends a node that makes room for another program: its process goes on.
var ErrMakeRoom = errors.New("the node is handing over to a new process")

// EndedError ends Run when the program that took over has ended: whoever follows this
// process gets its exit status.
type EndedError struct{ Status int }

func (e *EndedError) Error() string {
	return fmt.Sprintf("the new process exited with status %d", e.Status)
}

// Config says what a process is.
type Config struct {
	Version string // of the program
	Program string // path by which the process is started the next time
	Running string // path of the running binary; empty: Program
	Args    []string
	Environ []string
	Stdin   io.Reader // the next program gets these, too; files, or it would not outlive this one
	Stdout  io.Writer
	Stderr  io.Writer
	Manager *systemd.Notifier // that follows the process; nil: none does
	// Supervised says that something starts the node again when it ends.
	Supervised bool
	Log        *slog.Logger
	// Binaries is the store of remote upgrades. It may be nil.
	Binaries *binstore.Store
	// ReloadBinaries returns that store with the keys that the next start would trust. It may be nil.
	ReloadBinaries func() (*binstore.Store, error)
}

// Process is the process of a node, which may hand the node to one of another program. A
// nil one never does.
type Process struct {
	cfg     Config
	log     *slog.Logger
	sockets sockets
	ending  sync.WaitGroup // rests of nodes

	mu      sync.Mutex
	before  *predecessor // nil: there was none, or it has made room for good
	trial   bool         // the program before may still take its place back
	state   upgradeapi.Upgrade
	program program       // the new one
	rest    *Rest         // answers clients until another node does
	within  time.Duration // for the new program to become ready
	wanted  chan struct{} // holds one when the node shall make room
	feeds   func()        // ends what tells the service manager that all is well
}

// New returns the process of cfg. What a process before it hands over it has from the
// environment.
func New(cfg Config) (*Process, error) {
	p := &Process{
		cfg: cfg, log: cfg.Log.With("component", "upgrade"), wanted: make(chan struct{}, 1), feeds: func() {},
		state: upgradeapi.Upgrade{State: upgradeapi.UpgradeNone},
	}
	for _, pair := range cfg.Environ {
		if text, ok := strings.CutPrefix(pair, Env+"="); ok {
			if err := p.inherit(text); err != nil {
				return nil, fmt.Errorf("take over from the previous process: %w", err)
			}
		}
	}
	return p, nil
}

// State tells how far the last change of the program has come.
func (p *Process) State() upgradeapi.Upgrade {
	if p == nil {
		return upgradeapi.Upgrade{State: upgradeapi.UpgradeNone}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.state
}

func (p *Process) set(state string, why error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.state.State = state
	if why != nil {
		p.state.Error = why.Error()
	}
}

// Wanted holds something when the node shall make room.
func (p *Process) Wanted() <-chan struct{} {
	if p == nil {
		return nil
	}
	return p.wanted
}

// MakesRoom keeps the sockets of the node open when it closes them, and returns when its
// work that no client waits for has ended, or has had its time. The error says that the
// node has to stay.
func (p *Process) MakesRoom(ctx context.Context, within time.Duration, work func() int64) error {
	if err := p.sockets.hold(); err != nil {
		p.fails(err)
		return err
	}
	until := time.NewTimer(within)
	defer until.Stop()
	look := time.NewTicker(lookEvery)
	defer look.Stop()
	for work() > 0 {
		select {
		case <-look.C:
			continue
		case <-until.C:
		case <-ctx.Done():
		}
		break
	}
	p.set(upgradeapi.UpgradeSwitching, nil)
	return nil
}

// Leaves keeps what is left of a node that ends with [ErrMakeRoom].
func (p *Process) Leaves(rest Rest) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.rest = &rest
}

// Cancel gives up an upgrade between [Process.Wanted] and [Process.MakesRoom].
func (p *Process) Cancel(why error) { p.fails(why) }

// fails notes why the program before serves on.
func (p *Process) fails(why error) {
	p.sockets.setUpgrading(false)
	p.set(upgradeapi.UpgradeFailed, why)
	p.log.Warn("upgrade failed; keeping the current binary", "error", why)
}

// TakenOver reports whether the node goes on with what another one has left, in this
// process or the one before.
func (p *Process) TakenOver() bool { return p.State().State != upgradeapi.UpgradeNone }

// Run runs a node until it ends for good. When the node makes room, the new program is
// started beside what is left of it; node is run again when that does not become ready.
func (p *Process) Run(ctx context.Context, node func(context.Context) error) error {
	if p == nil {
		return node(ctx)
	}
	defer p.ending.Wait()
	defer p.leave(ctx)
	defer p.sockets.drop()
	defer func() { p.feeds() }()
	for {
		err := node(ctx)
		p.feeds()
		if before := p.unproven(); before != nil {
			before.failed(err)
			return err
		}
		if !errors.Is(err, ErrMakeRoom) {
			return err
		}
		over, err := p.replace(ctx)
		if over || ctx.Err() != nil {
			return err
		}
		p.fails(err)
	}
}

// replace starts the new program and returns true when this one has nothing to do any more.
func (p *Process) replace(ctx context.Context) (over bool, err error) {
	p.feed(ctx)
	state := p.State()
	p.log.Info("new binary is taking over", "file", state.File, "version", state.To)
	if err := p.program.unchanged(); err != nil {
		return false, err
	}
	s, err := p.launch(state)
	if err != nil {
		return false, err
	}
	if err := s.takesOver(ctx, p.within); err != nil {
		s.kill()
		if ctx.Err() != nil {
			return true, nil
		}
		return false, fmt.Errorf("signalbox %s did not become ready: %w", state.To, err)
	}
	p.sockets.drop()
	p.leave(ctx)
	p.log.Info("new binary has taken over", "file", state.File, "version", state.To, "pid", s.pid())
	if p.cfg.Manager != nil {
		if err = p.cfg.Manager.HandTo(ctx, s.pid()); err == nil {
			return true, nil
		}
		p.log.Warn("cannot hand over to systemd; this process stays to supervise the new binary", "error", err)
	}
	debug.FreeOSMemory()
	if err = s.follow(ctx); err != nil && ctx.Err() == nil && p.mustResume(state.File) {
		return false, fmt.Errorf("signalbox %s exited after it had taken over (%s)", state.To, s.status())
	}
	return true, err
}

// pending returns the attempt of a cluster upgrade that switches from this process to a binary.
func (p *Process) pending(file string) (binstore.Attempt, bool) {
	if p.cfg.Binaries == nil {
		return binstore.Attempt{}, false
	}
	a, pending := p.cfg.Binaries.PendingAt(file)
	return a, pending && a.FromPath == Member{Process: p}.Binary()
}

// mustResume reports whether this process must run the node again after its successor has failed,
// because the cluster can still roll back and nothing else would restart the node.
func (p *Process) mustResume(file string) bool {
	a, pending := p.pending(file)
	return pending && a.Phase == binstore.Trial && !p.cfg.Supervised && p.cfg.Manager == nil
}

// feed tells the service manager that this process is alive until the next node is ready.
func (p *Process) feed(ctx context.Context) {
	ctx, stop := context.WithCancel(ctx)
	var feeding sync.WaitGroup
	feeding.Go(func() {
		p.cfg.Manager.Follow(ctx, systemd.FollowConfig{
			Alive: func(context.Context) error { return nil }, Every: time.Second, Log: p.log,
			Status: func() string { return "upgrading the binary" },
		})
	})
	p.feeds = func() { stop(); feeding.Wait() }
}

// OnTrial reports whether the program before may still take its place back. Until then
// this one must not change what that one could not use any more.
func (p *Process) OnTrial() bool {
	if p == nil {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.trial
}

// unproven returns the program before while this one has not served.
func (p *Process) unproven() *predecessor {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.before
}

// Ready says that the node could serve now, and returns when it may: at once, unless
// another program has to accept it first.
func (p *Process) Ready(ctx context.Context) error {
	if !p.OnTrial() {
		return nil
	}
	if err := p.before.accepts(ctx); err != nil {
		return fmt.Errorf("take over from the previous process: %w", err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.trial = false
	return nil
}

// Serves says that the node answers its clients. Those before it stop to.
func (p *Process) Serves(ctx context.Context) {
	if p == nil {
		return
	}
	p.feeds()
	p.sockets.dropUnused() // of ports that the node is not set up for any more
	p.leave(ctx)
	before := p.unproven()
	if before == nil {
		return
	}
	p.mu.Lock()
	p.before = nil
	p.state.State = upgradeapi.UpgradeDone
	from := p.state.From
	p.mu.Unlock()
	before.replaced()
	p.log.InfoContext(ctx, "took over from previous binary", "from", from, "version", p.cfg.Version)
}
