//go:build unix

package python

import (
	"os"
	"os/exec"
	"syscall"
)

const systemPath = ":/usr/local/bin:/usr/bin:/bin"

// contain returns a function that kills the processes that a worker has left behind. In case the
// node is killed first, a shell in the worker's process group waits for the end of a pipe from the
// node, and then kills its own group.
func contain(p *os.Process) (release func()) {
	group := p.Pid
	watchdog := exec.Command("/bin/sh", "-c", "read line; kill -s KILL 0", "signalbox-python-watchdog") //nolint:noctx // release ends it
	watchdog.Env, watchdog.SysProcAttr = []string{}, &syscall.SysProcAttr{Setpgid: true, Pgid: group}
	_, err := watchdog.StdinPipe() // Wait closes it
	if err == nil {
		err = watchdog.Start() // a container may have no shell
	}
	return func() {
		_ = syscall.Kill(-group, syscall.SIGKILL) // it fails if there are none
		if err == nil {
			_ = watchdog.Process.Kill() // in case the group could not be signaled
			_ = watchdog.Wait()         // it reports the kill
		}
	}
}

func systemEnv(string) []string { return nil }
