// Command broken is a release that passes every check, but fails to start on one member. Otherwise
// it runs the real binary under its own name.
package main

import (
	"os"
	"slices"
	"strings"
	"syscall"
)

// The test sets these through the linker.
var realBinary, failsIn string

func main() {
	if strings.Contains(strings.Join(os.Args[1:], " "), failsIn) && !slices.Contains(os.Args, "--try") {
		os.Exit(1)
	}
	panic(syscall.Exec(realBinary, os.Args, os.Environ()))
}
