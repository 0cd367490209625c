//go:build unix

package testservers

import "syscall"

// Freeze suspends the server and its sessions.
func (s *FileServer) Freeze() {
	s.Server.Freeze()
	s.signalSessions(syscall.SIGSTOP)
}

// Thaw ends Freeze.
func (s *FileServer) Thaw() {
	s.signalSessions(syscall.SIGCONT)
	s.Server.Thaw()
}
