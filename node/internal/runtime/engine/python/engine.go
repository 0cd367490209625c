// Package python runs services in supervised CPython worker processes.
//
// It contains crashes, endless loops and memory exhaustion, but it is not a sandbox: Python code
// runs as the node's user. DESIGN.md describes the protocol and the failure modes.
package python

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gofrs/flock"

	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/library"
	sdk "signalbox.internal/node/sdk/python"
	"signalbox.internal/odb"
	"signalbox.internal/odb/hostfs"
)

// Config says what the engine may use.
type Config struct {
	Interpreter string // path or name of CPython; empty disables the engine
	Node        string // name of the node, for errors; empty outside a node
	// Dir is where the engine creates its directory for the runtime and the unpacked packages.
	// Empty means the system's temporary directory.
	Dir      string
	Env      []string // NAME=value, in addition to the minimal environment
	Writable []string // directories that confined workers may read and write
	Hidden   []string // directories that confined workers cannot read, even below an allowed one
	Log      *slog.Logger
	// OpenSecret decrypts a field of a definition. [Engine.Configure] requires it.
	OpenSecret func(kind, name, pointer string, secret odb.Secret) (string, error)

	WorkerMemory int64       // resident bytes at which a worker is killed; 0 means 512 MiB
	Memory       int64       // resident bytes of all workers together; 0 means no limit
	MemoryUsed   func(int64) // receives that sum regularly; it must not block. May be nil

	Threads     int           // concurrent root calls per package; 0 means 32
	LoadTimeout time.Duration // for starting a worker and importing its package; 0 means a minute
	StuckAfter  time.Duration // from a call's deadline until its worker is replaced; 0 means 2s
}

// Engine loads Python packages and supervises their workers. It is safe for concurrent use.
type Engine struct {
	cfg      Config
	log      *slog.Logger
	library  engine.Library
	running  sync.WaitGroup // the goroutines of all workers
	failures atomic.Int64
	warned   sync.Once // that workers are not confined

	userConfigs atomic.Pointer[map[string]userConfig] // by package
	snapshot    atomic.Pointer[odb.Snapshot]          // for the zato setting of channels

	setup       sync.Mutex // guards the next three fields
	interpreter Interpreter
	dir         string
	lock        *flock.Flock // shows that dir is in use

	mu      sync.Mutex // also guards the marked fields of modules and workers
	workers map[*worker]struct{}
	closed  bool
}

var _ engine.Engine = (*Engine)(nil)

const (
	dirPrefix = "signalbox-python-"
	lockFile  = "lock"
)

var errClosed = errors.New("the Python engine is closed")

// New returns an engine, which the caller closes. It does not run the interpreter yet.
func New(cfg Config) *Engine {
	cfg.WorkerMemory = cmp.Or(cfg.WorkerMemory, 512<<20)
	if cfg.Memory > 0 {
		cfg.WorkerMemory = min(cfg.WorkerMemory, cfg.Memory)
	}
	cfg.Threads = cmp.Or(cfg.Threads, 32)
	cfg.LoadTimeout = cmp.Or(cfg.LoadTimeout, time.Minute)
	cfg.StuckAfter = cmp.Or(cfg.StuckAfter, 2*time.Second)
	return &Engine{
		cfg: cfg, log: cmp.Or(cfg.Log, slog.Default()).With("component", "python"),
		library: library.Ops(), workers: map[*worker]struct{}{},
	}
}

// install unpacks the runtime once and returns the engine's directory.
func (e *Engine) install() (dir string, err error) {
	e.setup.Lock()
	defer e.setup.Unlock()
	e.mu.Lock()
	closed := e.closed
	e.mu.Unlock()
	switch {
	case closed:
		return "", errClosed
	case e.dir != "":
		return e.dir, nil
	case e.cfg.Dir != "":
		e.removeStale()
		err = os.MkdirAll(e.cfg.Dir, 0o700)
	}
	if err == nil {
		dir, err = os.MkdirTemp(e.cfg.Dir, dirPrefix)
	}
	if err != nil {
		return "", fmt.Errorf("install the Python runtime: %w", err)
	}
	e.lock = flock.New(filepath.Join(dir, lockFile))
	if err := errors.Join(e.lock.Lock(), os.CopyFS(filepath.Join(dir, "runtime"), sdk.Files())); err != nil {
		return "", errors.Join(fmt.Errorf("install the Python runtime: %w", err), e.lock.Close(), hostfs.RemoveAll(dir))
	}
	e.dir = dir
	return dir, nil
}

// removeStale removes the directories of killed nodes. During an upgrade, the previous
// process still holds the lock of its own.
func (e *Engine) removeStale() {
	entries, _ := os.ReadDir(e.cfg.Dir) //nolint:errcheck // it may not exist yet
	for _, entry := range entries {
		if !strings.HasPrefix(entry.Name(), dirPrefix) {
			continue
		}
		dir := filepath.Join(e.cfg.Dir, entry.Name())
		lock := flock.New(filepath.Join(dir, lockFile))
		if free, err := lock.TryLock(); err == nil && free && lock.Close() == nil {
			e.remove(dir)
		}
	}
}

// unpack writes a package to a new directory and returns its module, without services.
func (e *Engine) unpack(ctx context.Context, src engine.Source) (*module, error) {
	interpreter, err := e.Interpreter(ctx)
	if err != nil {
		return nil, engine.NewBuildError(src.Name, engine.Message{Text: err.Error()})
	}
	settings, err := src.SettingsObject()
	if err != nil {
		return nil, err
	}
	zato, err := zatoProfile(src)
	if err != nil {
		return nil, err
	}
	base, err := e.install()
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(base, "package-")
	if err != nil {
		return nil, fmt.Errorf("unpack package %s: %w", src.Name, err)
	}
	m := &module{
		engine: e, name: src.Name, hash: src.Hash, settings: settings, zato: zato, dir: dir, users: 1,
		command: []string{interpreter.Path, "-I", "-X", "utf8", "-X", "faulthandler", filepath.Join(base, "runtime", "worker.py")},
		slots:   make(chan struct{}, e.cfg.Threads),
	}
	if err := writeFiles(m.root(), src.Files); err != nil {
		m.Close()
		return nil, fmt.Errorf("unpack package %s: %w", src.Name, err)
	}
	return m, nil
}

func writeFiles(dir string, files map[string][]byte) error {
	if err := hostfs.CheckNames(slices.Collect(maps.Keys(files))); err != nil {
		return err
	}
	for name, content := range files {
		local, err := filepath.Localize(name)
		if err != nil {
			return fmt.Errorf("the file name %q is not valid on this system", name)
		}
		path := filepath.Join(dir, local)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return err
		}
		if err := os.WriteFile(path, content, 0o600); err != nil {
			return err
		}
	}
	return nil
}

// Close kills all workers, waits for them and removes the engine's directory.
func (e *Engine) Close() {
	e.mu.Lock()
	e.closed = true
	for w := range e.workers {
		w.stop(nil)
	}
	e.mu.Unlock()
	e.running.Wait()
	e.setup.Lock()
	defer e.setup.Unlock()
	if e.dir != "" {
		_ = e.lock.Close() // the file is about to be removed
		e.remove(e.dir)
	}
}

func (e *Engine) remove(dir string) {
	if err := hostfs.RemoveAll(dir); err != nil {
		e.log.Warn("cannot remove the files of a Python worker", "error", err)
	}
}
