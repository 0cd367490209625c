package client

import (
	"os/exec"
	"syscall"
)

// hideWindow prevents a console window when the desktop app starts ssh.
func hideWindow(cmd *exec.Cmd) {
	const createNoWindow = 0x08000000
	cmd.SysProcAttr = &syscall.SysProcAttr{CreationFlags: createNoWindow}
}
