// Package winservice registers and runs the Windows service of a node or witness. The service's
// process only supervises: the member runs in a child process.
package winservice

import "time"

const (
	// Name is the name of the service.
	Name = "signalbox"
	// Account is its virtual account, which has no password.
	Account = `NT SERVICE\` + Name
	// StartCommand starts the service, in cmd.exe and in PowerShell.
	StartCommand = "net start " + Name
	// Env is set to 1 for the member, which must then stop when its standard input closes. The
	// installed binary sets it for stored binaries of later releases, so it must not change.
	Env = "SIGNALBOX_WINSERVICE"
)

// Config describes the service to install.
type Config struct {
	Source      string        // the binary to copy
	Dir         string        // absolute path of the data directory
	StopTimeout time.Duration // after which the service kills the member
}

// Registration describes the installed service.
type Registration struct {
	Binary  string `json:"binary"`
	Dir     string `json:"dir"`
	Account string `json:"account"`
}
