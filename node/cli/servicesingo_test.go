package cli_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
)

// The commands of docs/tasks/services-in-go.md work as typed: a node with a service in Go is
// made, tested, built and started, and the service is called and has its channel.
func TestServicesInGo(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	needPrograms(t, "bash", "curl")
	page, err := os.ReadFile("../../docs/tasks/services-in-go.md")
	if err != nil {
		t.Fatal(err)
	}
	blocks := regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(string(page), -1)
	if len(blocks) != 2 {
		t.Fatalf("the page has %d blocks of commands, want those that build and those that call", len(blocks))
	}
	build, started := strings.CutSuffix(blocks[0][1], "./orders up\n")
	if !started {
		t.Fatalf("the first block does not end with the start of the node:\n%s", blocks[0][1])
	}
	source, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if !testkit.In(testkit.Chaos) {
		build = strings.Replace(build, "cd orders\n", "cd orders\n"+useWorkspace(dir, source), 1)
	}
	const withoutSymbols = `GOFLAGS="$GOFLAGS -ldflags=-s"` + "\n" // halves the time to link
	typed(t, dir, withoutSymbols+strings.ReplaceAll(build, "~/signalbox", source))

	dir = filepath.Join(dir, "orders")
	p := nodetest.Up(t, filepath.Join(dir, "orders"), filepath.Join(dir, "signalbox-data"))
	out := typed(t, dir, strings.ReplaceAll(blocks[1][1], "http://127.0.0.1:11223", p.Traffic))
	if !regexp.MustCompile(`(?m)^orders\.hello +orders +go +- +running`).MatchString(out) {
		t.Errorf("the service is not among those that run:\n%s", out)
	}
	if n := strings.Count(out, "Hello, Ada!"); n != 2 {
		t.Errorf("%d of two calls were answered:\n%s", n, out)
	}
}

// useWorkspace returns a command after which go builds the project in dir as part of a workspace
// with the source tree. The build cache then has Signalbox's packages; as a dependency, they would
// be compiled a second time. The command first checks that the project's own go.mod and go.sum
// resolve all imports.
func useWorkspace(dir, source string) string {
	return fmt.Sprintf("go list -deps -test >/dev/null; (cd %q && go work init orders %q)\n", dir, source)
}

// boundedSleep ends a page's polling loops after two minutes, and gives all of them one interval.
const boundedSleep = "sleep() { [ $SECONDS -lt 120 ] || exit 1; command sleep 0.5; }\n"

// typed runs commands of a page in a folder, those of go as [testkit.Go] does.
func typed(t *testing.T, dir, commands string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "bash", "-eu", "-c", boundedSleep+commands)
	cmd.Dir = dir
	cmd.Env = append(testkit.Go(t).Env, "GOPROXY=off")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return string(out)
}
