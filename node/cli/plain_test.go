package cli_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/rogpeppe/go-internal/testscript"
)

// Under the race detector a process begins ten times slower, and scripts run hundreds. So
// make test-integration also builds this test without it, as a program called signalbox in the folder
// that plain names, and scripts run that one. Commands with goroutines of their own go on
// as the program that watched names, which has the detector.
const (
	plain   = "SIGNALBOX_TEST_COMMANDS"
	watched = "TEST_WATCHED"
)

// plainCommands has a script run the plain program, if there is one.
func plainCommands(e *testscript.Env) error {
	dir := os.Getenv(plain)
	if dir == "" {
		return nil
	}
	if _, err := os.Stat(filepath.Join(dir, "signalbox")); err != nil {
		return fmt.Errorf("%s: %w", plain, err)
	}
	self, err := exec.LookPath("signalbox")
	e.Setenv(watched, self)
	e.Setenv("PATH", dir+string(filepath.ListSeparator)+e.Getenv("PATH"))
	return err
}

// watch goes on as the program with the race detector if the command is one of node/cli/start
// that has goroutines.
func watch() {
	program := os.Getenv(watched)
	if program == "" || len(os.Args) < 2 || !slices.Contains([]string{"up", "run", "join"}, os.Args[1]) {
		return
	}
	_ = os.Unsetenv(watched)
	err := syscall.Exec(program, os.Args, os.Environ()) //nolint:gosec // this test itself
	fmt.Fprintf(os.Stderr, "run %s: %v\n", program, err)
	os.Exit(1)
}
