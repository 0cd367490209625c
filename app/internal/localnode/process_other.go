//go:build !windows

package localnode

import "syscall"

// processAttributes gives the node its own process group, so that Ctrl-C in a terminal
// reaches only the app, which then stops the node.
func processAttributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }
