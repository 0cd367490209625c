//go:build unix

package python

import (
	"os"
	"syscall"
)

const systemPath = ":/usr/local/bin:/usr/bin:/bin"

// contain returns a function that kills the processes that a worker has left behind.
func contain(p *os.Process) (release func()) {
	group := p.Pid
	return func() { _ = syscall.Kill(-group, syscall.SIGKILL) } // it fails if there are none
}
