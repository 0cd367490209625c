package deploy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
)

// Suffixes of the report files that a watcher writes beside each package.
const (
	deployedSuffix = ".deployed"
	failedSuffix   = ".failed"
)

// WatcherConfig is what a watcher needs.
type WatcherConfig struct {
	Dir      string        // the deploy folder; made when it is missing
	Every    time.Duration // how often it is looked at; 0 means 500 ms
	Node     string        // name of this node, for the history
	Deployer *Deployer
	Log      *slog.Logger // nil means slog.Default()
	// OnDeploy is told of each attempt to deploy an entry of the folder; nil tells nobody.
	OnDeploy func(name string, res Result, err error)
}

// Watcher deploys what is put into the deploy folder: each file X.ts, X.js or X.py and
// each folder X is one package. It writes the outcome beside it, to X.deployed
// or X.failed. Taking a package out of the folder leaves its services in force.
type Watcher struct {
	cfg  WatcherConfig
	log  *slog.Logger
	seen map[string]*Tracker
	away bool // the ODB was, when something had to be deployed
}

// NewWatcher returns a watcher; Run starts it.
func NewWatcher(cfg WatcherConfig) *Watcher {
	cfg.Every = cmp.Or(cfg.Every, 500*time.Millisecond)
	return &Watcher{cfg: cfg, log: cmp.Or(cfg.Log, slog.Default()).With("component", "deploy_folder"), seen: map[string]*Tracker{}}
}

// Run looks at the folder until ctx ends. A folder that cannot be read is
// logged, not fatal: the node serves on.
func (w *Watcher) Run(ctx context.Context) error {
	if err := os.MkdirAll(w.cfg.Dir, 0o700); err != nil {
		w.log.ErrorContext(ctx, "cannot create deploy folder", "dir", w.cfg.Dir, "error", err)
	}
	tick := time.NewTicker(w.cfg.Every)
	defer tick.Stop()
	for {
		w.look(ctx)
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

// look deploys every entry that has changed and then stayed the same for one round.
func (w *Watcher) look(ctx context.Context) {
	if w.away {
		if _, err := w.cfg.Deployer.store.Revision(ctx); err != nil {
			return
		}
		w.away = false
	}
	entries, err := os.ReadDir(w.cfg.Dir)
	if err != nil {
		w.log.WarnContext(ctx, "cannot read deploy folder", "dir", w.cfg.Dir, "error", err)
		return
	}
	for _, e := range entries {
		name := e.Name()
		hidden := strings.HasPrefix(name, ".") || name == "__pycache__"
		isPackage := e.IsDir() || IsSource(name) || isZatoServiceFile(filepath.Join(w.cfg.Dir, name)) // a test belongs to the file that it tests
		if hidden || name == "node_modules" || !isPackage {
			continue
		}
		if ctx.Err() != nil {
			return
		}
		w.lookAt(ctx, name)
	}
}

func (w *Watcher) lookAt(ctx context.Context, name string) {
	if w.seen[name] == nil {
		w.seen[name] = NewTracker(filepath.Join(w.cfg.Dir, name))
		// Write access to the deploy folder must not expose the node's other files.
		w.seen[name].includes = func(string) []string { return nil }
	}
	t := w.seen[name]
	change, ok := t.Poll()
	if !ok {
		return
	}
	sources, err := sourcesOf(change.Found, change.Err)
	if !change.First || !w.reported(name, sources) {
		if w.deploy(ctx, name, sources, err); w.away {
			t.Repeat() // when the ODB is back
		}
	}
}

// reported says whether an earlier run of the node has deployed exactly this
// version. It is not deployed once more then: somebody may have rolled it back.
func (w *Watcher) reported(name string, sources []Source) bool {
	report, err := os.ReadFile(filepath.Join(w.cfg.Dir, name) + deployedSuffix)
	if err != nil || len(sources) != 1 {
		return false
	}
	if _, err := sources[0].Check(); err != nil {
		return false
	}
	isReported := func(src Source) bool {
		_, hash, err := src.Archive()
		return err == nil && strings.Contains(string(report), "version "+hash+"\n")
	}
	whole := sources[0]
	whole.stored = true // a stored version can include confidential files
	return isReported(whole) || isReported(sources[0]) && !w.hasNewerUserConfig(name, sources[0])
}

// hasNewerUserConfig reports whether a file that is not part of the version has changed since the report.
func (w *Watcher) hasNewerUserConfig(name string, src Source) bool {
	dir := filepath.Join(w.cfg.Dir, name)
	report, err := os.Stat(dir + deployedSuffix)
	if err != nil {
		return true
	}
	for _, file := range src.UserConfigFiles() {
		if info, err := os.Stat(filepath.Join(dir, filepath.FromSlash(file))); err != nil || info.ModTime().After(report.ModTime()) {
			return true
		}
	}
	return false
}

func (w *Watcher) deploy(ctx context.Context, name string, sources []Source, err error) {
	var res Result
	if err == nil {
		res, err = w.cfg.Deployer.Deploy(ctx, Request{
			Sources: sources, Reason: "deploy folder: " + name,
			Actor: odb.Actor{Name: "node " + w.cfg.Node, Source: "deploy folder"},
		})
	}
	if odb.KindOf(err) == odb.Unavailable && ctx.Err() == nil {
		w.away = true
		w.log.WarnContext(ctx, "package in deploy folder is waiting for the ODB", "package", name, "error", err)
		w.report(ctx, name, failedSuffix, "the ODB is unavailable; the package will be deployed when it recovers\n")
		return
	}
	if w.cfg.OnDeploy != nil {
		w.cfg.OnDeploy(name, res, err)
	}
	if err != nil {
		w.log.ErrorContext(ctx, "cannot deploy package from deploy folder", "package", name, "error", err)
		w.report(ctx, name, failedSuffix, failureText(err))
		return
	}
	w.report(ctx, name, deployedSuffix, successText(res))
}

// report writes the outcome beside the package and removes the other outcome.
func (w *Watcher) report(ctx context.Context, name, suffix, text string) {
	path := filepath.Join(w.cfg.Dir, name)
	for _, s := range []string{deployedSuffix, failedSuffix} {
		if err := hostfs.Remove(path + s); err != nil && !errors.Is(err, os.ErrNotExist) {
			w.log.WarnContext(ctx, "cannot remove old deployment report", "file", path+s, "error", err)
		}
	}
	if err := atomicfile.Write(path+suffix, []byte(text)); err != nil { // a script that waits for the report must not see it empty
		w.log.WarnContext(ctx, "cannot write deployment report", "file", path+suffix, "error", err)
	}
}

func failureText(err error) string {
	builds := BuildErrors(err)
	if len(builds) == 0 {
		return err.Error() + "\n"
	}
	var b strings.Builder
	for _, build := range builds {
		for _, m := range build.Messages {
			fmt.Fprintln(&b, m)
		}
	}
	return b.String()
}

func successText(res Result) string {
	var b strings.Builder
	for _, p := range res.Packages {
		fmt.Fprintf(&b, "package %s\nversion %s\nrevision %d\nservices %s\n", p.Package, p.Hash, res.Revision, strings.Join(p.Services, ", "))
		for _, w := range p.Warnings {
			fmt.Fprintln(&b, "warning", w)
		}
	}
	return b.String()
}
