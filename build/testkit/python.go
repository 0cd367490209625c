package testkit

import (
	"cmp"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
)

// PythonVariable names the interpreter for tests, instead of python3.
const PythonVariable = "SIGNALBOX_TEST_PYTHON"

var defaultPython = sync.OnceValue(func() string { return findPython(cmp.Or(os.Getenv(PythonVariable), "python3"), "sys") })

// Python returns the path of CPython 3.10 or newer. Without one, the test ends as in [Missing].
// It declares the package's testdata with [Uses].
func Python(tb testing.TB) string {
	tb.Helper()
	Uses(tb, "testdata")
	if defaultPython() == "" {
		Missing(tb, "Python 3.10 or newer is not in PATH; install it or set %s", PythonVariable)
	}
	return defaultPython()
}

// PythonWith returns an interpreter that has these modules: that of [Python], or else Debian's.
func PythonWith(tb testing.TB, modules ...string) string {
	tb.Helper()
	Uses(tb, "testdata")
	module := strings.Join(modules, ", ")
	path := cmp.Or(findPython(defaultPython(), module), findPython("/usr/bin/python3", module))
	if path == "" {
		Missing(tb, "no Python 3.10 or newer can import %s; install python3-%s or set %s", module, strings.Join(modules, " python3-"), PythonVariable)
	}
	return path
}

func findPython(name, module string) string {
	out, err := exec.Command(name, "-I", "-c", "import sys, "+module+"; assert sys.version_info >= (3, 10); print(sys.executable)").Output() //nolint:noctx // it serves all tests
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(out))
}
