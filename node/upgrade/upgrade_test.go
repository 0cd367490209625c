//go:build unix

package upgrade_test

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// Clients notice nothing of two changes of the program.
func TestUpgradeUnderLoad(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	b := start(t)
	end := b.load()
	for range 2 {
		before := b.PID
		code, said := b.upgrade(builder.Binary(t))
		if code != 0 || !strings.Contains(said, "the same binary") {
			t.Fatalf("exit code %d: %s", code, said)
		}
		if err := b.look(); err != nil || b.PID == before {
			t.Fatalf("process %d runs the node as before (%v)", b.PID, err)
		}
	}
	end()
}

// What is no program for the node is refused before anything happens.
func TestRefusedPrograms(t *testing.T) {
	t.Parallel()
	b := start(t)
	says := func(version, platform string, schema int) string {
		return b.program(fmt.Sprintf(`[ "$1" = version ] && echo '{"version":%q,"platform":%q,"odb_schema":%d}'`, version, platform, schema))
	}
	plain := filepath.Join(b.tmp, "plain")
	if err := os.WriteFile(plain, []byte("no program"), 0o700); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct{ file, want string }{
		"missing":         {filepath.Join(b.tmp, "nothing"), "no such file"},
		"folder":          {b.tmp, "is not a regular file"},
		"text":            {plain, "is not an executable for this platform"},
		"another program": {b.program("echo hello"), "is not a signalbox binary"},
		"other system":    {says("9", "plan9/arm", 99), "is built for plan9/arm"},
		"older":           {says("0.1", runtime.GOOS+"/"+runtime.GOARCH, 3), "signalbox 0.1 cannot take over this node"},
		"other settings":  {b.program(`case "$*" in *--try*) echo 'error: unknown setting idle_timeout' >&2; exit 2;; esac; exec "$REAL" "$@"`), "unknown setting idle_timeout"},
		"replaced":        {b.program(`case "$*" in *--try*) cp "$REAL" "$0.new"; mv "$0.new" "$0";; esac; exec "$REAL" "$@"`), "was replaced while it was being checked"},
	} {
		code, said := b.upgrade(c.file)
		if code == 0 || !strings.Contains(said, c.want) {
			t.Errorf("%s: exit code %d, %s; want %q", name, code, said, c.want)
		}
	}
	if before := b.PID; b.look() != nil || b.PID != before {
		t.Errorf("another process runs the node")
	}
}

// A program that does not come up leaves the node to the one before it.
func TestOldProgramServesOn(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	const runs = `case "$*" in version*|*--try*) exec "$REAL" "$@";; esac; `
	b := startBy(t, "up --traffic "+testkit.Address(t))
	end := b.load()
	before := b.PID
	for name, c := range map[string]struct{ script, want string }{
		"ends":          {`exit 3`, "it exited (exit status 3)"},
		"hangs":         {`sleep 60`, "it took longer than 1s"},
		"says why":      {`exec "$REAL" "$@" --control 203.0.113.1:1`, "listen on the control port 203.0.113.1:1"},
		"dies at start": {`kill -9 $$`, "it exited (signal: killed)"},
	} {
		code, said := b.upgrade(b.program(runs+c.script), "--timeout", map[bool]string{true: "1s", false: "30s"}[name == "hangs"])
		if code != 1 || !strings.Contains(said, c.want) || !strings.Contains(said, "is still serving") {
			t.Errorf("%s: exit code %d, %s; want %q", name, code, said, c.want)
		}
		if err := b.look(); err != nil || b.PID != before {
			t.Fatalf("%s: process %d runs the node, not %d (%v)", name, b.PID, before, err)
		}
	}
	end()
	old := strings.TrimPrefix(b.Traffic, "http://")
	if code, said := b.upgrade(b.program(runs + `exec "$REAL" "$@" --traffic localhost:0`)); code != 0 {
		t.Errorf("a good program after all: exit code %d: %s", code, said)
	}
	testkit.Eventually(t, "the port that the node is not set up for any more is closed", func() bool {
		c, err := net.DialTimeout("tcp", old, time.Second)
		if err == nil {
			_ = c.Close()
		}
		return errors.Is(err, syscall.ECONNREFUSED)
	})
}

// The old program ends also when somebody connected to it while the new one started, and
// nobody does any more. The end of the box waits for it.
func TestOldProgramEnds(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	b := start(t)
	begun, goOn := filepath.Join(b.tmp, "begun"), filepath.Join(b.tmp, "go-on")
	fresh := b.program(`case "$*" in version*|*--try*) ;; *) touch ` + begun + `; while [ ! -e ` + goOn + ` ]; do sleep 0.01; done;; esac; exec "$REAL" "$@"`)
	changed := make(chan string, 1)
	go func() {
		code, said := b.upgrade(fresh)
		changed <- fmt.Sprintf("%d %s", code, said)
	}()
	testkit.Eventually(t, "the new program starts", func() bool { _, err := os.Stat(begun); return err == nil })
	for range 3 {
		c := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
		if err := hello(t.Context(), c, b.Traffic, strings.NewReader(`{"name":"Ada"}`)); err != nil {
			t.Error(err)
		}
	}
	if err := os.WriteFile(goOn, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if said := <-changed; !strings.HasPrefix(said, "0 ") {
		t.Fatal(said)
	}
}

// When the old program is killed while the new one starts, that goes on alone.
func TestOldProgramKilled(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	b := start(t)
	before := b.PID
	b.upgrade(b.program(`case "$*" in version*|*--try*) exec "$REAL" "$@";; esac; kill -9 $PPID; exec "$REAL" "$@"`))
	b.works()
	if b.PID == before {
		t.Errorf("process %d was not killed", before)
	}
}
