//go:build !unix

package testservers

// stopForking does nothing, because these systems have no signal that suspends a process.
func (*Server) stopForking() {}
