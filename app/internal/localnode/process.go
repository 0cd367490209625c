package localnode

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"
)

// stopTimeout is how long a node may drain before it is killed.
const stopTimeout = 15 * time.Second

// Ready is the line that the node prints when it is serving.
type Ready struct {
	Traffic string `json:"traffic"`
	Control string `json:"control"`
	Link    string `json:"link"`
	Token   string `json:"token"` // of the first administrator; empty if its file was deleted
}

// process is one run of the node.
type process struct {
	cmd    *exec.Cmd
	stdin  io.Closer
	ready  Ready
	exited chan struct{}
	reason string // set before exited is closed
}

// command omits the user's SIGNALBOX_ variables, which override node.toml and could point
// the node at another cluster's database.
func (n *Node) command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, n.cfg.Binary, append(args, "--dir", n.DataDir())...) //nolint:gosec // the binary shipped with the app
	cmd.Env = slices.DeleteFunc(append([]string{}, n.cfg.Environ()...), func(pair string) bool {
		return strings.HasPrefix(strings.ToUpper(pair), "SIGNALBOX_")
	})
	cmd.SysProcAttr = processAttributes()
	return cmd
}

// startProcess starts cmd and waits for its ready line. On failure no process remains.
func startProcess(ctx context.Context, cmd *exec.Cmd, logPath string) (*process, error) {
	// A file, not a pipe: the node must be able to log its shutdown after the app has died.
	log, err := os.OpenFile(logPath, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600) //nolint:gosec // in the app's directory
	if err != nil {
		return nil, err
	}
	defer func() { _ = log.Close() }()
	cmd.Stderr = log
	p := &process{cmd: cmd, exited: make(chan struct{})}
	if p.stdin, err = cmd.StdinPipe(); err != nil {
		return nil, err
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	ready := make(chan struct{})
	go func() {
		if json.NewDecoder(stdout).Decode(&p.ready) == nil {
			close(ready)
		}
		_ = cmd.Wait() // ProcessState has the result
		p.reason = fmt.Sprintf("the node exited (%s); see %s\n%s", cmd.ProcessState, logPath, logTail(logPath))
		close(p.exited)
	}()
	select {
	case <-ready:
		return p, nil
	case <-p.exited:
		return nil, errors.New(p.reason)
	case <-ctx.Done():
		p.stop()
		return nil, fmt.Errorf("the node did not become ready; see %s: %w", logPath, ctx.Err())
	}
}

// failure describes the exit of the process. It is empty while the process is running.
func (p *process) failure() string {
	select {
	case <-p.exited:
		return p.reason
	default:
		return ""
	}
}

func (p *process) stop() {
	_ = p.stdin.Close()
	kill := time.AfterFunc(stopTimeout, func() { _ = p.cmd.Process.Kill() })
	defer kill.Stop()
	<-p.exited
}

// logTail returns the last lines of a log, or nothing if it cannot be read.
func logTail(path string) string {
	f, err := os.Open(path) //nolint:gosec // in the app's directory
	if err != nil {
		return ""
	}
	defer func() { _ = f.Close() }()
	const limit = 1024
	_, _ = f.Seek(-limit, io.SeekEnd) // fails for a shorter file, which is read from its start
	text, _ := io.ReadAll(io.LimitReader(f, limit))
	return lastLines(text)
}

// lastLines returns the last two lines, in which a failed command prints its error and a hint.
func lastLines(output []byte) string {
	lines := strings.Split(string(bytes.TrimSpace(output)), "\n")
	return strings.Join(lines[max(0, len(lines)-2):], "\n")
}
