package start

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/ops/bootstrap"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/platform/supervise"
)

// boxRun is one run of up --nodes: the nodes of a box and the processes they are.
type boxRun struct {
	python *string // the value of --python, which applies to every node

	a       *app
	box     command.Box
	want    int // nodes to run
	demo    bool
	program string // path by which this program is started, as its nodes are
	first   firstNode
	out     io.Writer
	log     *slog.Logger

	starting atomic.Bool   // not all nodes have been ready yet: one that fails fails all
	kill     chan struct{} // closed: do not wait for requests
	children []*child
	running  sync.WaitGroup
}

// upNodes runs several nodes on one box until ctx ends.
func (a *app) upNodes(ctx context.Context, b command.Box, f upFlags, given map[string]string) error {
	start := time.Now()
	u, err := a.newBoxRun(b, f, given)
	if err != nil {
		return err
	}
	release, err := datadir.LockBox(b.Dir)
	if err != nil {
		return err
	}
	defer func() { _ = release() }()
	if err := u.makeFirst(ctx); err != nil {
		return err
	}
	work, stop := context.WithCancel(ctx)
	defer stop()
	err = u.bringUp(work)
	if err == nil {
		u.starting.Store(false)
		err = printWithin(work, func() error { return a.announce(u.started(time.Since(start))) })
	}
	if err == nil {
		err = u.untilOver(work)
	}
	stop()
	return errors.Join(err, u.awaitEnd())
}

func (a *app) newBoxRun(b command.Box, f upFlags, given map[string]string) (*boxRun, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("locate the signalbox binary to start the nodes: %w", err)
	}
	u := &boxRun{a: a, box: b, want: f.nodes, demo: f.demo, program: cmp.Or(a.Env.Program, program), kill: make(chan struct{})}
	if u.want == 0 {
		u.want = len(b.Folders)
	}
	if path, ok := given["python"]; ok {
		u.python = &path
	}
	if u.first, err = a.newFirstNode(b, given); err != nil {
		return nil, err
	}
	u.log = a.logger(u.first.cfg)
	u.out = a.log
	u.starting.Store(true)
	return u, nil
}

// makeFirst makes the first node when the box has none.
func (u *boxRun) makeFirst(ctx context.Context) error {
	if len(u.box.Folders) > 0 {
		return nil
	}
	dir := u.box.Folder(1)
	u.a.Note("Creating a node in %s …", dir)
	in := bootstrap.Config{Dir: dir, Env: u.a.Env.LookupEnv, Log: u.log, Values: u.first.settings()}
	if err := bootstrap.Init(ctx, in); err != nil {
		return err
	}
	u.box.Folders = []string{dir}
	return nil
}

// bringUp starts the nodes, lets those that are missing join, and returns when
// all are ready.
func (u *boxRun) bringUp(ctx context.Context) error {
	have := u.box.Folders[:min(u.want, len(u.box.Folders))]
	u.a.Note("Starting %s …", screen.Plural(u.want, "node"))
	for _, dir := range have {
		if err := u.launch(ctx, dir); err != nil {
			return err
		}
	}
	if rest := u.box.Folders[len(have):]; len(rest) > 0 {
		var names []string
		for _, dir := range rest {
			names = append(names, shownName(dir, nil))
		}
		u.say("Not started, but still cluster members: %s. To start them, increase --nodes; to remove them: signalbox nodes remove NAME", strings.Join(names, ", "))
	}
	if u.want > len(have) {
		host, err := u.firstReady(ctx)
		if err == nil {
			err = u.join(ctx, host.dir, u.want-len(have))
		}
		if err != nil {
			return err
		}
	}
	for _, c := range u.children {
		if err := u.awaitReady(ctx, c); err != nil {
			return err
		}
	}
	_, err := u.firstReady(ctx)
	return err
}

// launch starts the process of a node.
func (u *boxRun) launch(ctx context.Context, dir string) error {
	isFirst := len(u.children) == 0
	given, added := map[string]string{}, map[string]string{}
	if dir == u.first.dir {
		given, added = u.first.flags(), u.first.added
	}
	given["log_level"], given["log_format"] = u.first.cfg.LogLevel, u.first.cfg.LogFormat
	if u.python != nil {
		given["python"] = *u.python
	}
	c := &child{dir: dir, name: shownName(dir, nil), gone: make(chan struct{}), ready: make(chan struct{}), lines: u.log}
	c.log = u.childLog(c.name)
	args := childArgs(dir, given, u.demo && isFirst)
	env := childEnv(os.Environ(), dir == u.first.dir, added)
	drain := u.first.cfg.DrainTimeout
	if cfg, _, err := config.Load(dir, u.a.Env.LookupEnv, nil); err == nil {
		drain = cfg.DrainTimeout
	}
	var err error
	c.proc, err = supervise.New(supervise.Config{
		Name: c.name, Command: func() *exec.Cmd { return nodeCommand(u.program, args, env) },
		Stdout: c.stdout, Stderr: c.log.line, Final: u.final, Stop: drain + afterDrain, Kill: u.kill, Log: u.log,
	})
	if err != nil {
		return err
	}
	u.children = append(u.children, c)
	u.running.Go(func() {
		c.err = c.proc.Run(ctx)
		close(c.gone)
		if c.err != nil && !u.starting.Load() {
			u.say("%s will not be restarted: %s", c.name, c.log.why())
		}
	})
	return nil
}

func (u *boxRun) childLog(name string) *childLog {
	width := max(len(name), len(command.NodePrefix)+len(fmt.Sprint(u.want)))
	l := &childLog{w: u.out, name: name, prefix: fmt.Sprintf("%-*s | ", width, name)}
	if u.first.cfg.LogFormat == "json" {
		l.log = u.log
	}
	return l
}

// say tells people what they should know, beside the log or in it.
func (u *boxRun) say(format string, args ...any) {
	if u.first.cfg.LogFormat == "json" {
		u.log.Warn("supervisor notice", "component", "supervisor", "text", fmt.Sprintf(format, args...))
		return
	}
	_, _ = fmt.Fprintf(u.out, format+"\n", args...) // nobody can be told
}

// final tells which ends are for good: that of a node that was removed from the
// cluster, and at first every failure, so that whoever waits hears of it.
func (u *boxRun) final(status int) bool {
	return status == command.ExitNotAllowed || u.starting.Load() && status > 0 && status != command.ExitRestart
}

// awaitReady waits until a node is ready, or is known to be none any more.
func (u *boxRun) awaitReady(ctx context.Context, c *child) error {
	select {
	case <-c.ready:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-c.gone:
	}
	end, ok := errors.AsType[*supervise.StatusError](c.err)
	switch why := c.log.why(); {
	case ctx.Err() != nil:
		return ctx.Err()
	case ok && end.Status == command.ExitNotAllowed:
		u.say("%s was not started: %s", c.name, why)
		return nil
	case why != "":
		return command.Failf(command.ExitFailed, "node %s failed to start: %s", c.name, why)
	default:
		return command.Failf(command.ExitFailed, "node %s failed to start: %w", c.name, c.err)
	}
}

// firstReady returns the first of the nodes that is ready.
func (u *boxRun) firstReady(ctx context.Context) (*child, error) {
	for _, c := range u.children {
		if err := u.awaitReady(ctx, c); err != nil {
			return nil, err
		}
		if c.lastReady().Ready {
			return c, nil
		}
	}
	return nil, command.Failf(command.ExitFailed, "none of the nodes in %s is still a member of its cluster", u.box.Dir)
}

// started tells what runs.
func (u *boxRun) started(took time.Duration) started {
	s := started{dir: u.box.Dir, demo: u.demo, took: took}
	for _, c := range u.children {
		line := c.lastReady()
		if !line.Ready {
			continue
		}
		if s.first == "" {
			s.line, s.first = line, c.dir
			s.line.Nodes = nil
			if u.first.cfg.DeployFolder {
				s.deploy = deployFolder(c.dir)
			}
		}
		s.line.Nodes = append(s.line.Nodes, line.Nodes...)
	}
	s.line.Link = withAddresses(s.line.Link, s.line.Nodes)
	return s
}

// untilOver returns when ctx ends, or with an error when every node has ended for good.
func (u *boxRun) untilOver(ctx context.Context) error {
	for _, c := range u.children {
		select {
		case <-ctx.Done():
			return nil
		case <-c.gone:
		}
	}
	if ctx.Err() != nil {
		return nil
	}
	return command.Failf(command.ExitFailed, "all nodes have exited: %s", u.children[0].log.why())
}

// awaitEnd waits until all processes have ended; a second signal kills them.
func (u *boxRun) awaitEnd() error {
	over := make(chan struct{})
	go func() {
		u.running.Wait()
		close(over)
	}()
	again := make(chan os.Signal, 1)
	signal.Notify(again, os.Interrupt, syscall.SIGTERM)
	defer signal.Stop(again)
	select {
	case <-over:
		return nil
	case <-again:
	}
	close(u.kill)
	<-over
	return command.Failf(command.ExitFailed, "a second signal stopped the nodes before their requests finished")
}
