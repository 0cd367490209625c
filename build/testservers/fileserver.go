package testservers

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// FileServer is a server that serves a local folder, with one process for each session.
type FileServer struct {
	*Server
	Root string // the user's home folder

	dir string // of its configuration
}

// newFileServer prepares a server that is ready once it sends greeting. With an empty greeting, it
// is ready once it accepts connections.
func newFileServer(t testing.TB, program, debian, greeting string) *FileServer {
	t.Helper()
	s := &FileServer{Server: &Server{Host: "127.0.0.1", t: t, program: Program(t, program, debian), soft: syscall.SIGTERM, hard: syscall.SIGKILL}}
	s.Port, s.dir = testkit.Port(t), folder(t, credential{})
	s.Root = filepath.Join(s.dir, "home")
	if err := os.Mkdir(s.Root, 0o700); err != nil {
		t.Fatal(err)
	}
	s.ready = func() error {
		conn, err := (&net.Dialer{Timeout: time.Second}).DialContext(t.Context(), "tcp", s.Address())
		if err != nil {
			return err
		}
		defer func() { _ = conn.Close() }()
		if greeting == "" {
			return nil
		}
		_ = conn.SetDeadline(time.Now().Add(startTime))
		if line, err := bufio.NewReader(conn).ReadString('\n'); !strings.HasPrefix(line, greeting) {
			return fmt.Errorf("the greeting is %q: %w", line, err)
		}
		return nil
	}
	t.Cleanup(s.Stop)
	return s
}

// Stop ends the server and its sessions.
func (s *FileServer) Stop() {
	s.t.Helper()
	s.stopForking()
	s.signalSessions(syscall.SIGKILL)
	s.Kill()
}

// signalSessions signals the server's descendants. It finds them only on Linux.
func (s *Server) signalSessions(sig os.Signal) {
	for _, pid := range descendants(s.PID()) {
		if p, err := os.FindProcess(pid); err == nil {
			_ = p.Signal(sig) // it may have exited
			_ = p.Release()
		}
	}
}

func descendants(parent int) (all []int) {
	if parent == 0 {
		return nil
	}
	children := map[int][]int{}
	stats, _ := filepath.Glob("/proc/[0-9]*/stat")
	for _, name := range stats {
		text, _ := os.ReadFile(name)
		var pid, ppid int
		var state string
		_, _ = fmt.Sscan(string(text), &pid)
		if _, err := fmt.Sscan(string(text)[strings.LastIndexByte(string(text), ')')+1:], &state, &ppid); err == nil {
			children[ppid] = append(children[ppid], pid)
		}
	}
	all = children[parent]
	for i := 0; i < len(all); i++ {
		all = append(all, children[all[i]]...)
	}
	return all
}
