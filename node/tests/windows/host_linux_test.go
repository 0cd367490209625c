package windows

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

const (
	repository = "../../.."
	top        = `C:\My Data [test]`
	binary     = top + `\signalbox.exe`
	dataDir    = top + `\nöde`
)

// commandTimeout limits a command, and the start of a node. Both are slow in Wine on a busy machine.
const commandTimeout = 5 * time.Minute

// host is a Windows installation of its own, with the binary under test.
type host struct {
	*testing.T
	script, prefix string
	traffic        string
	settings       []string // the node's environment variables
}

func newHost(t *testing.T) *host {
	t.Helper()
	testkit.Needs(t, testkit.Integration)
	if out, err := exec.Command(repository+"/build/setup.sh", "--check", "wine64", "gcc-mingw-w64-x86-64-win32").CombinedOutput(); err != nil {
		testkit.Missing(t, "%s", out)
	}
	t.Parallel()
	script, _ := filepath.Abs(repository + "/build/wine.sh")
	h := &host{T: t, script: script, prefix: t.TempDir(), traffic: testkit.Address(t)}
	h.settings = []string{
		"SIGNALBOX_TRAFFIC=" + h.traffic, "SIGNALBOX_CONTROL=" + testkit.Address(t), "SIGNALBOX_GOSSIP=" + testkit.Address(t),
		"SIGNALBOX_ADVERTISE=127.0.0.1", "SIGNALBOX_ANNOUNCE=false",
	}
	t.Cleanup(func() {
		h.check(h.command(context.Background(), "--kill").Run())
		if t.Failed() {
			t.Logf("service.log:\n%s", h.read(dataDir+`\service.log`))
		}
	})
	h.windows("--boot")
	h.check(os.Chmod(h.path(`C:\`), 0o755)) // Wine derives access control lists from modes
	h.check(os.Mkdir(h.path(top), 0o755))
	if given := os.Getenv("SIGNALBOX_TEST_WINDOWS_BINARY"); given != "" {
		content, err := os.ReadFile(given)
		h.check(err)
		h.write(binary, string(content))
	} else {
		h.build(binary, "./node/cmd/signalbox", "")
	}
	return h
}

func (h *host) check(err error) {
	h.Helper()
	if err != nil {
		h.Fatal(err)
	}
}

func (h *host) build(file, pkg, ldflags string) {
	h.Helper()
	cmd := testkit.Go(h, "build", "-ldflags=-s -w "+ldflags, "-o", h.path(file), pkg)
	cmd.Dir, cmd.Env = repository, append(cmd.Env, "GOOS=windows", "GOARCH=amd64")
	if out, err := cmd.CombinedOutput(); err != nil {
		h.Fatalf("build %s: %v\n%s", pkg, err, out)
	}
}

// path returns where Linux has a file of drive C.
func (h *host) path(file string) string {
	return filepath.Join(h.prefix, "drive_c", strings.ReplaceAll(strings.TrimPrefix(file, "C:"), `\`, "/"))
}

// read returns "" for a missing file.
func (h *host) read(file string) string {
	content, _ := os.ReadFile(h.path(file))
	return string(content)
}

func (h *host) write(file, content string) {
	h.Helper()
	h.check(os.MkdirAll(filepath.Dir(h.path(file)), 0o755))
	h.check(os.WriteFile(h.path(file)+".part", []byte(content), 0o755))
	h.check(os.Rename(h.path(file)+".part", h.path(file)))
}

// with returns the host with more environment variables.
func (h *host) with(settings ...string) *host {
	other := *h
	other.settings = append(append([]string{}, h.settings...), settings...)
	return &other
}

func (h *host) command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, h.script, args...)
	cmd.Env = append(append(os.Environ(), "WINEPREFIX="+h.prefix, "SIGNALBOX_DIR="+dataDir), h.settings...)
	cmd.WaitDelay = testkit.Patience
	return cmd
}

// run returns a Windows program's output, and an error unless it has the exit code and the text.
func (h *host) run(code int, text string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(h.Context(), commandTimeout)
	defer cancel()
	cmd := h.command(ctx, args...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != code || !strings.Contains(string(out), text) {
		return "", fmt.Errorf("%q: %w, want exit status %d and %q:\n%s", args, cmp.Or(err, errSucceeded), code, text, out)
	}
	return string(out), nil
}

var errSucceeded = errors.New("exit status 0")

func (h *host) windows(args ...string) string {
	h.Helper()
	out, err := h.run(0, "", args...)
	h.check(err)
	return out
}

// expect runs signalbox, which must exit with the code and print the text.
func (h *host) expect(code int, text string, args ...string) string {
	h.Helper()
	out, err := h.run(code, text, append([]string{binary}, args...)...)
	h.check(err)
	return out
}

func (h *host) signalbox(args ...string) string {
	h.Helper()
	return h.expect(0, "", args...)
}

// await repeats a signalbox command until it prints the text.
func (h *host) await(text string, args ...string) {
	h.Helper()
	testkit.Succeeds(h, func() error {
		_, err := h.run(0, text, append([]string{binary}, args...)...)
		return err
	})
}

func (h *host) awaitFile(file, text string) {
	h.Helper()
	testkit.Eventually(h, file+" contains "+text, func() bool { return strings.Contains(h.read(file), text) })
}

// request sends a GET to the traffic port, or a POST if there is a content type.
func (h *host) request(want, path, contentType, body string) error {
	r, _ := http.NewRequestWithContext(h.Context(), http.MethodGet, "http://"+h.traffic+path, strings.NewReader(body))
	r.Close = true
	if contentType != "" {
		r.Method = http.MethodPost
		r.Header.Set("Content-Type", contentType)
	}
	response, err := (&http.Client{Timeout: testkit.Patience}).Do(r)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if got, _ := io.ReadAll(response.Body); !strings.Contains(string(got), want) {
		return fmt.Errorf("%s: %s %s, want %s", path, response.Status, got, want)
	}
	return nil
}

func (h *host) serves() bool { return h.request("pong", "/signalbox/ping", "", "") == nil }

// pid returns the Windows process ID of the node that was last ready.
func (h *host) pid() string {
	var info struct{ PID json.Number }
	json.Unmarshal([]byte(h.read(dataDir+`\run\node.json`)), &info)
	return info.PID.String()
}

// process is a node that was started from a console.
type process struct {
	pid    int // on Linux; also its process group
	input  io.Closer
	exited chan error
}

func (h *host) start(args ...string) process {
	h.Helper()
	return h.startUntil(`"ready":true`, args...)
}

func (h *host) startUntil(ready string, args ...string) process {
	h.Helper()
	var output testkit.Buffer
	cmd := h.command(h.Context(), append([]string{binary, "-o", "json"}, args...)...)
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = &output, &output, &syscall.SysProcAttr{Setpgid: true}
	input, err := cmd.StdinPipe()
	h.check(err)
	h.check(cmd.Start())
	p := process{pid: cmd.Process.Pid, input: input, exited: make(chan error, 1)}
	go func() { p.exited <- cmd.Wait() }()
	h.Cleanup(func() {
		if h.Failed() {
			h.Logf("%q:\n%s", args, &output)
		}
	})
	for late := time.After(commandTimeout); !strings.Contains(output.String(), ready); {
		select {
		case err := <-p.exited:
			h.Fatalf("the node exited: %v", err)
		case <-late:
			h.Fatalf("the node is not ready after %s", commandTimeout)
		case <-time.After(50 * time.Millisecond): // the polling interval
		}
	}
	return p
}

func (h *host) wait(p process) error {
	h.Helper()
	testkit.Eventually(h, "the node exits", func() bool { return len(p.exited) > 0 })
	return <-p.exited
}

// interrupt presses Ctrl-C.
func (h *host) interrupt(p process) {
	h.Helper()
	h.check(syscall.Kill(-p.pid, syscall.SIGINT))
	h.check(h.wait(p))
}

func (h *host) kill(p process) {
	h.Helper()
	h.check(syscall.Kill(p.pid, syscall.SIGKILL))
	h.wait(p)
	testkit.Eventually(h, "the traffic port closes", func() bool { return !h.serves() })
}
