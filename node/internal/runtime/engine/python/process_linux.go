package python

import (
	"fmt"
	"os"
	"strconv"
	"syscall"
	"time"
)

// memoryEvery is the interval at which the memory of a busy worker is measured.
const memoryEvery = 50 * time.Millisecond

// processAttributes has the kernel kill the worker with the node, even if it holds the interpreter lock.
func processAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

// residentMemory returns the bytes that a process holds in memory, without mapped files; 0 if unknown.
func residentMemory(pid int) int64 {
	text, err := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/statm")
	var size, resident, shared int64
	if err == nil {
		_, _ = fmt.Sscan(string(text), &size, &resident, &shared)
	}
	return (resident - shared) * int64(os.Getpagesize())
}
