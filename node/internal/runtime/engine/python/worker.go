package python

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/service"
)

// worker is one interpreter process that runs one package.
type worker struct {
	module   *module
	token    string // proves that a connection comes from the process
	listener net.Listener
	arrived  chan *thread // connected, and not yet claimed
	output   output

	life context.Context
	kill context.CancelCauseFunc // use stop
	dead chan struct{}           // closed when the process has exited and failure is set
	// failure is the error for the calls that were running when the process exited.
	failure *service.Error

	controlMu sync.Mutex
	control   *link
	connected chan struct{} // closed when control is set

	callsMu  sync.Mutex
	calls    map[string]*running // by ID
	lastCall uint64

	ready chan struct{} // closed when the package has loaded, or failed to
	err   error         // why it failed

	// Guarded by Engine.mu.
	idle     []*thread
	active   int   // calls and commands that use it
	retired  bool  // it accepts no new calls, and is stopped after the last one
	resident int64 // bytes
	lastUsed time.Time
}

// stop kills the process. Running calls fail with reason.
func (w *worker) stop(reason error) { w.kill(reason) }

// spawn starts a process for a module. The worker counts as active until it is released.
// The caller holds Engine.mu.
func (m *module) spawn() (*worker, error) {
	e := m.engine
	if e.closed {
		return nil, errClosed
	}
	w := &worker{
		module: m, token: rand.Text(), arrived: make(chan *thread, maxThreads), active: 1, resident: typicalWorker,
		dead: make(chan struct{}), connected: make(chan struct{}), ready: make(chan struct{}),
		calls: map[string]*running{}, output: output{log: e.log.With("package", m.name)},
	}
	w.life, w.kill = context.WithCancelCause(context.Background())
	e.workers[w] = struct{}{}
	m.users++
	e.running.Go(w.supervise)
	return w, nil
}

// supervise runs the process and cleans up after it.
func (w *worker) supervise() {
	m, e := w.module, w.module.engine
	status := w.run()
	w.failure = w.explain(status)
	w.stop(nil)
	e.mu.Lock()
	delete(e.workers, w)
	w.retired = true
	if m.current == w {
		m.current = nil
	}
	e.reportMemory()
	e.mu.Unlock()
	close(w.dead)
	m.drop()
}

// run returns how the process exited, or why it did not start.
func (w *worker) run() error {
	// On Linux, the process is killed when the thread that started it exits.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	m := w.module
	temp, err := os.MkdirTemp(m.dir, "tmp-")
	if err != nil {
		return err
	}
	defer m.engine.remove(temp)
	network, address := "tcp", "127.0.0.1:0"
	if runtime.GOOS == "linux" {
		network, address = "unix", "@signalbox-python-"+rand.Text()
	}
	if w.listener, err = new(net.ListenConfig).Listen(w.life, network, address); err != nil {
		return err
	}
	defer w.listener.Close() //nolint:errcheck // it has no buffered data
	cmd, err := w.command(temp)
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	defer contain(cmd.Process)()
	m.engine.running.Go(w.accept)
	m.engine.running.Go(func() { w.watchMemory(cmd.Process.Pid) })
	err = cmd.Wait()
	w.output.flush()
	if cmd.ProcessState != nil {
		return &exec.ExitError{ProcessState: cmd.ProcessState}
	}
	return err
}

func (w *worker) command(temp string) (*exec.Cmd, error) {
	m, cfg := w.module, w.module.engine.cfg
	boot, err := json.Marshal(map[string]any{
		"network": w.listener.Addr().Network(), "address": w.listener.Addr().String(), "token": w.token,
		"node": cfg.Node, "root": m.root(), "manifest": map[string]any{"name": m.name, "settings": m.settings, "zato": m.zato, "user_config": m.userConfigNames()},
		"writable": append([]string{m.root(), temp}, cfg.Writable...), "hidden": append([]string{}, cfg.Hidden...),
	})
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(w.life, m.command[0], m.command[1:]...)
	cmd.Dir, cmd.SysProcAttr = m.root(), processAttributes()
	cmd.Env = slices.Concat([]string{
		"PATH=" + filepath.Dir(m.command[0]) + systemPath, "LANG=C.UTF-8",
		"HOME=" + temp, "TMPDIR=" + temp, "TEMP=" + temp,
		"MALLOC_ARENA_MAX=2", // glibc would give each thread its own heap
	}, systemEnv(temp), cfg.Env)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = bytes.NewReader(boot), &w.output, &w.output
	cmd.WaitDelay = 200 * time.Millisecond // a child process may hold the output open
	return cmd, nil
}

func (w *worker) accept() {
	for {
		conn, err := w.listener.Accept()
		if err != nil {
			if !errors.Is(err, net.ErrClosed) {
				w.stop(fmt.Errorf("accept a connection: %w", err))
			}
			return
		}
		w.module.engine.running.Go(func() { w.greet(conn) })
	}
}

// greet authenticates a connection. Any local process can connect to the listener.
func (w *worker) greet(conn net.Conn) {
	t := &thread{link: newLink(conn, 200), worker: w}
	t.unregister = context.AfterFunc(w.life, func() { _ = conn.Close() })
	ctx, cancel := context.WithTimeout(w.life, w.module.engine.cfg.LoadTimeout)
	defer cancel()
	defer t.watch(ctx)()
	hello, err := t.read(ctx)
	if err != nil || hello.kind != kindHello || subtle.ConstantTimeCompare([]byte(hello.head), []byte(w.token)) != 1 {
		t.close()
		return
	}
	t.id, t.limit = string(hello.body), maxFrame
	if t.id == sideID {
		w.module.engine.running.Go(t.serveSide)
		return
	}
	if t.id != controlID {
		select {
		case w.arrived <- t:
		default:
			t.close()
		}
		return
	}
	w.controlMu.Lock()
	defer w.controlMu.Unlock()
	if w.control == nil {
		w.control = t.link
		close(w.connected)
	}
}

// tell sends a frame on the control link and, for kindStack, returns the body of the reply.
func (w *worker) tell(ctx context.Context, f frame) ([]byte, error) {
	select {
	case <-w.connected:
	case <-w.dead:
		return nil, w.failure
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	w.controlMu.Lock()
	defer w.controlMu.Unlock()
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	blocked := time.AfterFunc(w.module.engine.cfg.LoadTimeout, func() { w.stop(errors.New("it no longer reads its control link")) })
	err := w.control.write(w.life, f) //nolint:contextcheck // the link is shared, so one call must not interrupt a frame
	if blocked.Stop(); err != nil || f.kind != kindStack {
		return nil, err
	}
	defer w.control.watch(ctx)()
	for {
		// Replies to requests that timed out are skipped.
		if reply, err := w.control.read(ctx); err != nil || reply.head == f.head {
			return reply.body, err
		}
	}
}

// next waits for a thread to connect.
func (w *worker) next(ctx context.Context) (*thread, error) {
	select {
	case t := <-w.arrived:
		return t, nil
	case <-w.dead:
		return nil, w.failure
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// lost returns the error for a call whose link failed.
func (w *worker) lost(cause error) *service.Error {
	select {
	case <-w.dead:
	case <-time.After(time.Second): // the process lives, but no longer follows the protocol
		w.stop(fmt.Errorf("its connection failed: %w", cause))
		<-w.dead
	}
	return w.failure
}

// release ends one use of the worker. t, unless it is nil, is ready for another call.
func (w *worker) release(t *thread) {
	e := w.module.engine
	e.mu.Lock()
	defer e.mu.Unlock()
	if t != nil {
		w.idle = append(w.idle, t)
	}
	w.active--
	w.lastUsed = time.Now()
	if w.retired && w.active == 0 {
		w.stop(nil)
	}
}

// retire sends new calls to another worker, and stops this one after its running calls.
// The caller holds Engine.mu.
func (w *worker) retire() {
	w.retired = true
	if w.module.current == w {
		w.module.current = nil
	}
	if w.active == 0 {
		w.stop(nil)
	}
}
