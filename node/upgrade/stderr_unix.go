//go:build unix

package upgrade

import (
	"encoding/json"
	"os"
	"os/exec"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"signalbox.internal/node/internal/platform/binstore"
)

// captureStderr connects the standard error of a cluster upgrade's binary to a pipe, and passes the
// real one separately. Call save after the process has exited.
func (p *Process) captureStderr(cmd *exec.Cmd, over *handOver) (save func()) {
	stderr, isFile := p.cfg.Stderr.(*os.File)
	if _, pending := p.pending(cmd.Path); !pending || !isFile || !p.program.restoresStderr {
		return func() {}
	}
	output := binstore.Output{Tee: stderr}
	over.Stderr = saysFD + len(cmd.ExtraFiles)
	cmd.ExtraFiles = append(cmd.ExtraFiles, stderr)
	cmd.Stderr, cmd.WaitDelay = &output, time.Second
	return func() {
		if _, pending := p.pending(cmd.Path); pending {
			p.cfg.Binaries.SaveOutput(&output)
		}
	}
}

// Stderr returns the file for this process's log. It is own, unless the previous process captures
// that until the handover is complete. Call it once, and retain the result.
func Stderr(own *os.File, lookupEnv func(string) (string, bool)) *os.File {
	var over handOver
	if text, _ := lookupEnv(Env); json.Unmarshal([]byte(text), &over) != nil || over.Stderr == 0 {
		return own
	}
	syscall.CloseOnExec(over.Stderr)
	return os.NewFile(uintptr(over.Stderr), own.Name())
}

// restoreStderr ends the capture, because the previous process may exit now.
func (b *predecessor) restoreStderr() {
	if b.stderr != 0 {
		_ = unix.Dup2(b.stderr, syscall.Stderr) // the log does not depend on it
	}
}
