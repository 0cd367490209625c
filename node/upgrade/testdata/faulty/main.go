// Command faulty is a release that passes every check, but hangs or exits at startup if the data
// directory contains a file named hang or exit. Otherwise it runs the real binary under its own name.
package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

var realBinary string // the test sets it through the linker

func main() {
	has := func(name string) bool {
		_, err := os.Stat(filepath.Join(os.Args[0], "../../..", name))
		return err == nil && os.Args[1] != "version" && !slices.Contains(os.Args, "--try")
	}
	if has("hang") {
		fmt.Fprintln(os.Stderr, "waiting for the license server")
		time.Sleep(time.Hour)
	}
	if has("exit") {
		fmt.Fprintln(os.Stderr, "cannot open postgres://ada:hunter2@db")
		os.Exit(1)
	}
	panic(syscall.Exec(realBinary, os.Args, os.Environ()))
}
