//go:build unix && !linux

package python

import (
	"context"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// memoryEvery is the interval at which the memory of a busy worker is measured.
const memoryEvery = 500 * time.Millisecond

func processAttributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// residentMemory returns the bytes that a process holds in memory; 0 if unknown.
// Without cgo, these systems have no supported call for it.
func residentMemory(pid int) int64 {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	out, _ := exec.CommandContext(ctx, "/bin/ps", "-o", "rss=", "-p", strconv.Itoa(pid)).Output()
	kib, _ := strconv.ParseInt(strings.TrimSpace(string(out)), 10, 64)
	return kib << 10
}
