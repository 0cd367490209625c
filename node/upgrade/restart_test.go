//go:build unix

package upgrade_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// beginUpload sends a POST request without its body, and returns when the node is waiting for that.
func (b *box) beginUpload(path, body string) (finish func() error) {
	b.T.Helper()
	conn, err := net.Dial("tcp", strings.TrimPrefix(b.Traffic, "http://"))
	if err != nil {
		b.T.Fatal(err)
	}
	b.T.Cleanup(func() { _ = conn.Close() })
	_ = conn.SetDeadline(time.Now().Add(2 * testkit.Patience))
	fmt.Fprintf(conn, "POST %s HTTP/1.1\r\nHost: node\r\nContent-Type: application/json\r\nContent-Length: %d\r\nExpect: 100-continue\r\n\r\n", path, len(body))
	responses := bufio.NewReader(conn)
	expect := func(status int) error {
		res, err := http.ReadResponse(responses, nil)
		if err != nil {
			return err
		}
		defer res.Body.Close()
		text, _ := io.ReadAll(res.Body)
		if res.StatusCode != status {
			return fmt.Errorf("status %d, want %d: %s", res.StatusCode, status, text)
		}
		return nil
	}
	if err := expect(http.StatusContinue); err != nil {
		b.T.Fatal(err)
	}
	return func() error {
		_, _ = io.WriteString(conn, body)
		return expect(http.StatusOK)
	}
}

func TestSingleNodeRestartsWithoutDowntime(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	b := startBy(t, "run", "SIGNALBOX_SUPERVISED=1", "SIGNALBOX_BODY_TIMEOUT=10m", "SIGNALBOX_DRAIN_TIMEOUT=10m")
	load, before := startStateLoad(20, b), b.PID
	finishUpload := b.beginUpload("/totals", "[]") // it uses ctx.kv
	restarted := make(chan error, 1)
	go func() { restarted <- b.command("restart", "--rolling", "--wait") }()
	testkit.Eventually(t, "the handover starts", func() bool { return strings.Contains(b.log(), "handing over to new binary") })
	<-time.After(7 * time.Second) // the duration of the upload
	if err := finishUpload(); err != nil {
		t.Errorf("the upload failed: %v", err)
	}
	if err := <-restarted; err != nil {
		t.Fatal(err)
	}
	if err := b.look(); err != nil || b.PID == before {
		t.Errorf("process %d still runs the node (%v)", b.PID, err)
	}
	load.verify()
}

// A request that outlasts the drain timeout does not prevent the handover, and still completes.
func TestRequestOutlastsHandover(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	b := startBy(t, "up", "SIGNALBOX_BODY_TIMEOUT=10m", "SIGNALBOX_DRAIN_TIMEOUT=15s")
	finishUpload := b.beginUpload("/hello", `{"name":"Ada"}`)
	b.mustUpgrade()
	if err := finishUpload(); err != nil {
		t.Error(err)
	}
}

func TestFailedHandoverFailsTheRestart(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	b := startBy(t, "run", "SIGNALBOX_SUPERVISED=1")
	before, end := b.PID, b.load()
	for want, script := range map[string]string{
		"exit status 2; output: no license for postgres://ada:•••@db": `case "$*" in *--try*) echo no license for postgres://ada:hunter2@db >&2; exit 2;; esac; exec "$REAL" "$@"`,
		"the previous process continues":                              `case "$*" in version*|*--try*) exec "$REAL" "$@";; esac; exit 3`,
	} {
		b.linkTo(b.program(script))
		if err := b.command("restart", "--rolling"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	end()
	if err := b.look(); err != nil || b.PID != before {
		t.Errorf("process %d runs the node instead of %d (%v)", b.PID, before, err)
	}
}
