//go:build unix

package testservers

import (
	"os"
	"syscall"
)

// Freeze suspends the server and the processes that serve its sessions.
func (s *Server) Freeze() {
	s.signal(syscall.SIGSTOP)
	s.signalSessions(syscall.SIGSTOP)
}

// Thaw ends Freeze.
func (s *Server) Thaw() {
	s.signalSessions(syscall.SIGCONT)
	s.signal(syscall.SIGCONT)
}

func (s *Server) signal(sig os.Signal) {
	s.t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.process.Process.Signal(sig); err != nil {
		s.t.Fatal(err)
	}
}

// stopForking suspends a server that is about to be killed, if it is running. Otherwise it can
// replace a killed child, which survives and holds a socket that the next start needs.
func (s *Server) stopForking() {
	s.mu.Lock()
	if s.process != nil {
		_ = s.process.Process.Signal(syscall.SIGSTOP) // it may have exited
	}
	s.mu.Unlock()
	s.signalSessions(syscall.SIGSTOP)
}
