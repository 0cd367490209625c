//go:build unix

package upgrade_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
)

var (
	builder nodetest.Builder
	next    laterProgram
)

func TestMain(m *testing.M) {
	code := m.Run()
	builder.Remove()
	_ = os.RemoveAll(next.dir)
	os.Exit(code)
}

// box is a node that was started by hand, and whichever program runs it now.
type box struct {
	nodetest.Node
	dir   string // of the node
	tmp   string
	link  string // to the program that it was started by
	cmd   *exec.Cmd
	ended chan struct{}
}

// start starts a node by hand that answers POST /hello.
func start(t *testing.T) *box {
	t.Helper()
	return startBy(t, "up")
}

// startBy starts it by a command, with more in its environment. Of several nodes it is the
// first.
func startBy(t *testing.T, command string, env ...string) *box {
	t.Helper()
	tmp := t.TempDir()
	b := &box{Node: nodetest.Node{T: t}, dir: filepath.Join(tmp, "node"), tmp: tmp, link: filepath.Join(tmp, "signalbox"), ended: make(chan struct{})}
	b.linkTo(builder.Binary(t))
	out, err := os.Create(filepath.Join(tmp, "out"))
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	if command == "run" { // the others make the node
		if text, err := exec.Command(builder.Binary(t), "init", "--dir", b.dir).CombinedOutput(); err != nil {
			t.Fatalf("signalbox init: %v\n%s", err, text)
		}
	}
	addresses := []string{"--traffic", "127.0.0.1:0", "--control", "127.0.0.1:0", "--gossip", "127.0.0.1:0"}
	if strings.Contains(command, "--nodes") {
		testkit.AllowRerun(t, "several node processes")
		addresses = testkit.ClusterFlags(t)
	}
	// The command's own flags come last, so that they override these.
	args := slices.Insert(strings.Fields(command), 1, append(addresses, "--dir", b.dir)...)
	b.cmd = exec.Command(b.link, args...)
	b.cmd.Stdout, b.cmd.Stderr = out, out // no pipe: another program may have them longer
	b.cmd.Env = append(append(os.Environ(), "SIGNALBOX_ANNOUNCE=false"), env...)
	if err := b.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		_ = b.cmd.Wait()
		close(b.ended)
	}()
	t.Cleanup(b.end)
	if strings.Contains(command, "--nodes") {
		b.dir = filepath.Join(b.dir, "node-1")
		testkit.Eventually(t, "all nodes are ready", func() bool { return strings.Contains(b.log(), "Signalbox is ready") })
	}
	testkit.Eventually(t, "the node is ready", func() bool { return b.look() == nil })
	token, err := os.ReadFile(filepath.Join(b.dir, "keys", "admin.token"))
	if err != nil {
		t.Fatal(err)
	}
	b.API = nodetest.NewClient(t, b.Control, b.CA, strings.TrimSpace(string(token)))
	b.Deploy("hello", nodetest.Hello)
	b.Apply(nodetest.HelloAt("/hello"))
	return b
}

// linkTo has the node start with another program the next time.
func (b *box) linkTo(program string) {
	b.T.Helper()
	_ = os.Remove(b.link)
	if err := os.Symlink(program, b.link); err != nil {
		b.T.Fatal(err)
	}
}

// look reads which process runs the node.
func (b *box) look() error {
	text, err := os.ReadFile(filepath.Join(b.dir, "run", "node.json"))
	if err == nil {
		err = json.Unmarshal(text, &b.Info)
	}
	return err
}

// end ends all programs of the node.
func (b *box) end() {
	_ = b.look()
	_ = b.cmd.Process.Signal(syscall.SIGTERM)
	if b.PID > 0 && b.PID != b.cmd.Process.Pid {
		_ = syscall.Kill(b.PID, syscall.SIGTERM)
	}
	testkit.Eventually(b.T, "all programs of the node have ended", func() bool { return isGone(b.PID) && isGone(b.cmd.Process.Pid) })
	if b.T.Failed() {
		b.T.Logf("the node said:\n%s", b.log())
	}
}

// isGone reports whether a process has ended, though perhaps nobody has asked how.
func isGone(pid int) bool {
	if pid == 0 || syscall.Kill(pid, 0) != nil {
		return true
	}
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	return err == nil && strings.Contains(string(stat), ") Z ")
}

func (b *box) log() string {
	text, err := os.ReadFile(filepath.Join(b.tmp, "out"))
	if err != nil {
		b.T.Error(err)
	}
	return string(text)
}

// program makes a program of a script, in which $REAL is the true one.
func (b *box) program(script string) string {
	b.T.Helper()
	path := filepath.Join(b.tmp, fmt.Sprintf("new%d", time.Now().UnixNano()))
	text := "#!/bin/sh\nREAL='" + builder.Binary(b.T) + "'\n" + script + "\n"
	syscall.ForkLock.RLock() // a child that inherits the open file would cause ETXTBSY
	defer syscall.ForkLock.RUnlock()
	if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
		b.T.Fatal(err)
	}
	return path
}

// upgrade runs the command, and returns its exit code and all that it says.
func (b *box) upgrade(file string, args ...string) (int, string) {
	b.T.Helper()
	cmd := exec.CommandContext(b.T.Context(), builder.Binary(b.T), append([]string{"upgrade", file, "--dir", b.dir}, args...)...)
	out, err := cmd.CombinedOutput()
	if exit, ok := errors.AsType[*exec.ExitError](err); err != nil && !ok {
		b.T.Fatalf("signalbox upgrade: %v (%v)", err, exit)
	}
	return cmd.ProcessState.ExitCode(), string(out)
}

// hello makes one request of a node.
func hello(ctx context.Context, c *http.Client, traffic string, body io.Reader) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, traffic+"/hello", body)
	if err != nil {
		return err
	}
	res, err := c.Do(req)
	if err != nil {
		return err
	}
	text, err := io.ReadAll(res.Body)
	_ = res.Body.Close()
	if err == nil && string(text) != `{"text":"Hello, Ada"}` {
		err = fmt.Errorf("%d %s", res.StatusCode, text)
	}
	return err
}

// load keeps requests running until its end, which fails the test for any that failed.
func (b *box) load() (end func()) {
	const clients = 16
	pause := 80 * time.Millisecond // 200 requests a second
	if testkit.In(testkit.Chaos) {
		pause = 8 * time.Millisecond
	}
	ctx, stop := context.WithCancel(b.T.Context())
	var all sync.WaitGroup
	var count atomic.Int64
	begun, traffic := time.Now(), b.Traffic
	for i := range clients {
		all.Go(func() {
			tr := &http.Transport{DisableKeepAlives: i%2 == 0} // half of them connect anew each time
			defer tr.CloseIdleConnections()
			c := &http.Client{Transport: tr, Timeout: testkit.Patience}
			tick := time.NewTicker(pause)
			defer tick.Stop()
			for ctx.Err() == nil {
				if err := hello(ctx, c, traffic, strings.NewReader(`{"name":"Ada"}`)); err != nil && ctx.Err() == nil {
					b.T.Errorf("request %d of client %d, %s after the beginning: %v", count.Load(), i, time.Since(begun), err)
					return
				}
				count.Add(1)
				<-tick.C
			}
		})
	}
	return func() {
		b.T.Helper()
		stop()
		all.Wait()
		b.T.Logf("%d requests in %s", count.Load(), time.Since(begun).Round(time.Millisecond))
		if count.Load() < clients {
			b.T.Error("there were next to no requests")
		}
	}
}
