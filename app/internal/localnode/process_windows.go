package localnode

import "syscall"

// createNoWindow is CREATE_NO_WINDOW. Without it, the node opens a console window.
const createNoWindow = 0x08000000

func processAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{CreationFlags: createNoWindow}
}
