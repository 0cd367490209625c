//go:build unix

package upgrade_test

import (
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// systemd follows the new program, and the old one ends when that is so.
func TestSystemdFollows(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	tmp, err := os.MkdirTemp("", "s") // short: a socket's path has at most about 100 characters
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(tmp) })
	socket := filepath.Join(tmp, "n")
	manager, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: socket, Net: "unixgram"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { manager.Close() })
	main := make(chan int, 10)
	go listen(t, manager, main)
	b := startBy(t, "run", "NOTIFY_SOCKET="+socket, "WATCHDOG_USEC=60000000", "SIGNALBOX_SUPERVISED=1")
	end := b.load()
	code, said := b.upgrade(builder.Binary(t))
	if code != 0 || !strings.Contains(said, "by systemd") {
		t.Fatalf("exit code %d: %s", code, said)
	}
	end()
	if err := b.look(); err != nil {
		t.Fatal(err)
	}
	select {
	case pid := <-main:
		if pid != b.PID || pid == b.cmd.Process.Pid {
			t.Errorf("systemd follows %d; the node is %d, and was %d", pid, b.PID, b.cmd.Process.Pid)
		}
	case <-time.After(testkit.Patience):
		t.Fatal("systemd is told of no other process")
	}
	select {
	case <-b.ended:
	case <-time.After(testkit.Patience):
		t.Error("the old program does not end")
	}
	if err := syscall.Kill(b.PID, 0); err != nil {
		t.Errorf("the new program: %v", err)
	}
}

// listen is systemd as far as a service speaks to it: it notes which process to follow, and
// lets go of what comes with a barrier.
func listen(t *testing.T, manager *net.UnixConn, main chan<- int) {
	text, rights := make([]byte, 4096), make([]byte, 1024)
	for {
		n, m, _, _, err := manager.ReadMsgUnix(text, rights)
		if err != nil {
			return // the test is over
		}
		if pid, ok := strings.CutPrefix(string(text[:n]), "MAINPID="); ok {
			number, err := strconv.Atoi(pid)
			if err != nil {
				t.Errorf("systemd is told %q", text[:n])
			}
			main <- number
		}
		messages, err := syscall.ParseSocketControlMessage(rights[:m])
		if err != nil {
			t.Error(err)
		}
		for i := range messages {
			files, err := syscall.ParseUnixRights(&messages[i])
			if err != nil {
				continue // the sender's credentials
			}
			for _, fd := range files {
				_ = syscall.Close(fd)
			}
		}
	}
}
