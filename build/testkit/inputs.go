package testkit

import (
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// logFlag names the file in which a test binary records the files and environment variables that it
// reads. The go command reuses a result while they are unchanged, and sets the flag only if it may.
const logFlag = "test.testlogfile"

func cacheable() bool {
	log := flag.Lookup(logFlag)
	return log != nil && log.Value.String() != ""
}

// Uses declares files, or directories with their contents, that a child process of the test reads.
// Go's test cache sees only what the test's own process reads, and only within the module.
// A path need not exist; the test then reruns when it is created.
func Uses(tb testing.TB, paths ...string) {
	tb.Helper()
	if !cacheable() {
		return
	}
	for _, root := range paths {
		// The go command records the size and modification time of each entry of a directory that is read.
		err := filepath.WalkDir(root, func(_ string, _ fs.DirEntry, err error) error { return err })
		if err != nil && !os.IsNotExist(err) {
			tb.Fatalf("declare the test's inputs: %v", err)
		}
	}
}

// UsesSources declares the source files of all packages in the module, and the package's testdata,
// for a test that runs the go command. [Go] calls it.
func UsesSources(tb testing.TB) {
	tb.Helper()
	if !cacheable() {
		return
	}
	if err := statSources(); err != nil {
		tb.Fatalf("declare the test's inputs: %v", err)
	}
	Uses(tb, "testdata")
}

// statSources runs once, because results are cached per package.
var statSources = sync.OnceValue(func() error {
	const format = `{{println .Module.GoMod}}{{println .Dir}}` +
		`{{range .GoFiles}}{{$.Dir}}/{{println .}}{{end}}{{range .EmbedFiles}}{{$.Dir}}/{{println .}}{{end}}`
	out, err := exec.Command("go", "list", "-e", "-find", "-f", format, "work").Output() //nolint:noctx // it serves all tests
	if err != nil {
		return fmt.Errorf("list the module's files: %w", err)
	}
	for line := range strings.Lines(string(out)) {
		_, _ = os.Stat(strings.TrimSuffix(line, "\n")) // only the call is of interest
	}
	return nil
})

// NeverCache prevents the go command from caching the package's results. Call it from a TestMain
// that reads inputs or changes the directory, because Go records nothing before m.Run.
func NeverCache() {
	flag.Parse()
	_ = flag.Set(logFlag, "") // every test binary has this flag
}
