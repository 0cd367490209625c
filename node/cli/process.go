package cli

import (
	"context"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"syscall"

	"signalbox.internal/node/service"
	"signalbox.internal/node/upgrade"
)

// Process runs the command that this process was started with and returns its exit code:
// all that the main function of a node's program does. version is that of the program;
// empty means that of its module. services are compiled into the program: a node that
// it runs has them beside those that are deployed.
//
// The first signal to end lets a node drain, a second one ends the process at once.
func Process(version string, services ...service.Module) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop)
	return Main(ctx, Env{
		Args: os.Args[1:], Stdin: os.Stdin, Stdout: os.Stdout, Stderr: upgrade.Stderr(os.Stderr, os.LookupEnv), LookupEnv: os.LookupEnv,
		Program: program(), Version: version, Services: services,
	})
}

// program is the path by which this process was started, and is started the next time: a
// link of that name may lead to another program by then.
func program() string {
	if path, err := exec.LookPath(os.Args[0]); err == nil {
		if path, err = filepath.Abs(path); err == nil {
			return path
		}
	}
	path, _ := os.Executable()
	return path
}
