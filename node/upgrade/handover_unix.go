//go:build unix

package upgrade

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"signalbox.internal/node/internal/platform/supervise"
	"signalbox.internal/node/wire/upgradeapi"
)

const canHandOver = true

// What the two programs say to each other, a line each and in this order.
const (
	wordReady  = "ready"   // the new one: it could serve
	wordFailed = "failed " // the new one, instead: and a quoted text why
	wordGo     = "go"      // the old one: it may change what it has to
	wordServes = "serves"  // the new one: it answers clients
)

// The descriptors of a new program: what it says, what it hears, then the sockets.
const (
	saysFD = 3 + iota
	hearsFD
	socketFD
)

// handOver is what the new program gets by [Env].
type handOver struct {
	Sockets []socket           `json:"sockets"`
	Upgrade upgradeapi.Upgrade `json:"upgrade"`
	Stderr  int                `json:"stderr,omitempty"` // descriptor of the real standard error, if 2 is a pipe
}

// successor is the new program.
type successor struct {
	cmd   *exec.Cmd
	said  chan string // its words; closed when it ends
	to    *os.File
	ended chan struct{} // closed when it has ended and its output is saved
}

// launch starts the new program with the sockets.
func (p *Process) launch(u upgradeapi.Upgrade) (*successor, error) {
	from, says, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	hears, to, err := os.Pipe()
	if err != nil {
		return nil, errors.Join(err, from.Close(), says.Close())
	}
	defer says.Close()                         //nolint:errcheck // the other program has it
	defer hears.Close()                        //nolint:errcheck // as above
	cmd := exec.Command(u.File, p.cfg.Args...) //nolint:noctx // it outlives this process; an administrator of the box chose it
	cmd.Stdin, cmd.Stdout, cmd.Stderr = p.cfg.Stdin, p.cfg.Stdout, p.cfg.Stderr
	cmd.ExtraFiles = []*os.File{says, hears}
	over := handOver{Upgrade: u}
	p.sockets.mu.Lock()
	for of, f := range p.sockets.held {
		over.Sockets = append(over.Sockets, of)
		cmd.ExtraFiles = append(cmd.ExtraFiles, f)
	}
	p.sockets.mu.Unlock()
	saveOutput := p.captureStderr(cmd, &over)
	text, err := json.Marshal(over)
	if err != nil {
		return nil, errors.Join(err, from.Close(), to.Close())
	}
	cmd.Env = append(p.environ(), Env+"="+string(text))
	start := startFree
	if p.cfg.Supervised && p.cfg.Manager == nil {
		start = supervise.Start // or there would be two when this process dies
	}
	ended, err := start(cmd)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("start %s: %w", u.File, err), from.Close(), to.Close())
	}
	s := &successor{cmd: cmd, said: make(chan string, 2), to: to, ended: make(chan struct{})}
	go s.listen(from)
	go func() {
		<-ended //nolint:errcheck // cmd.ProcessState has it
		saveOutput()
		close(s.ended)
	}()
	return s, nil
}

// keepOpen returns another descriptor of a socket, for this program or another one. Unlike
// that of [net.TCPListener.File] it stays one that nobody waits in: both programs use the
// socket at a time, and what waits for a connection in the system cannot be ended.
func keepOpen(c syscall.Conn, name string) (*os.File, error) {
	raw, err := c.SyscallConn()
	if err != nil {
		return nil, err
	}
	var copied int
	var fault error
	err = raw.Control(func(fd uintptr) { copied, fault = unix.FcntlInt(fd, unix.F_DUPFD_CLOEXEC, 0) })
	if err = errors.Join(err, os.NewSyscallError("fcntl", fault)); err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(copied), name), nil
}

// startFree starts a program that goes on when this process ends.
func startFree(cmd *exec.Cmd) (<-chan error, error) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	return ended, nil
}

func (s *successor) pid() int { return s.cmd.Process.Pid }

// status describes how the process has exited.
func (s *successor) status() string { return s.cmd.ProcessState.String() }

func (s *successor) listen(from *os.File) {
	defer from.Close() //nolint:errcheck // only read
	defer close(s.said)
	for words := bufio.NewScanner(from); words.Scan(); {
		s.said <- words.Text()
	}
}

// takesOver lets the new program serve as soon as it could, and returns when it does. The
// error says why it does not.
func (s *successor) takesOver(ctx context.Context, within time.Duration) error {
	err := s.hear(ctx, wordReady, within)
	if err == nil {
		_, _ = s.to.WriteString(wordGo + "\n") // of one that has died the next line tells
		err = s.hear(ctx, wordServes, within)
	}
	return errors.Join(err, s.to.Close())
}

// hear waits for a word.
func (s *successor) hear(ctx context.Context, want string, within time.Duration) error {
	late := time.NewTimer(within)
	defer late.Stop()
	select {
	case word, more := <-s.said:
		if why, ok := strings.CutPrefix(word, wordFailed); ok {
			text, err := strconv.Unquote(why)
			return errors.Join(err, errors.New(text))
		}
		if !more {
			s.kill()
			return fmt.Errorf("it exited (%s)", s.status())
		}
		if word != want {
			return fmt.Errorf("it reported %q instead of %s", word, want)
		}
		return nil
	case <-late.C:
		return fmt.Errorf("it took longer than %s", within)
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// kill ends the new program, and what it may have started. It has served nobody.
func (s *successor) kill() {
	_ = syscall.Kill(-s.pid(), syscall.SIGKILL) // it may have ended this moment
	<-s.ended
}

// follow waits until the new program ends, passes the signal to end on, and returns how
// it ended.
func (s *successor) follow(ctx context.Context) error {
	select {
	case <-s.ended:
	case <-ctx.Done():
		_ = s.cmd.Process.Signal(syscall.SIGTERM) // as above
		<-s.ended
	}
	if status := s.cmd.ProcessState.ExitCode(); status != 0 {
		return &EndedError{Status: max(status, 1)} // -1: a signal
	}
	return nil
}

// predecessor is the program before this one.
type predecessor struct {
	says, hears *os.File
	stderr      int // see handOver
}

// inherit takes what the program before hands over.
func (p *Process) inherit(text string) error {
	var over handOver
	if err := json.Unmarshal([]byte(text), &over); err != nil {
		return err
	}
	open := func(fd int, name string) *os.File {
		syscall.CloseOnExec(fd)
		return os.NewFile(uintptr(fd), name)
	}
	p.trial = true
	p.before = &predecessor{says: open(saysFD, "to the program before"), hears: open(hearsFD, "from the program before"), stderr: over.Stderr}
	p.state = over.Upgrade
	p.sockets.held = map[socket]*os.File{}
	for i, of := range over.Sockets {
		p.sockets.held[of] = open(socketFD+i, of.Name)
	}
	return nil
}

// failed tells the program before why this one does not become ready.
func (b *predecessor) failed(why error) {
	_, _ = b.says.WriteString(wordFailed + strconv.Quote(fmt.Sprint(why)) + "\n") // it sees the end
}

// accepts says that this program could serve and returns when it may. When the program
// before has died meanwhile nobody else is left to.
func (b *predecessor) accepts(ctx context.Context) error {
	if _, err := b.says.WriteString(wordReady + "\n"); errors.Is(err, syscall.EPIPE) {
		return nil
	} else if err != nil {
		return err
	}
	heard := make(chan error, 1)
	go func() {
		word, err := bufio.NewReader(b.hears).ReadString('\n')
		if err == nil && word != wordGo+"\n" {
			err = fmt.Errorf("unexpected message %q", word)
		}
		heard <- err
	}()
	select {
	case err := <-heard:
		if errors.Is(err, io.EOF) {
			return nil
		}
		return err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// replaced says that this program serves.
func (b *predecessor) replaced() {
	b.restoreStderr()
	_, _ = b.says.WriteString(wordServes + "\n") // who has died does not hear it
	_ = errors.Join(b.says.Close(), b.hears.Close())
}
