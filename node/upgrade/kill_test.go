//go:build unix

package upgrade_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// Whichever of the two programs is killed, and whenever, one works on.
func TestKillAtAnyTime(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	const rounds = 40
	rng := testkit.Rand(t)
	b := startBy(t, "up --nodes 2")
	pidFile := filepath.Join(b.tmp, "pid")
	file := b.program(`case "$*" in version*|*--try*) ;; *) echo $$ >` + pidFile + `;; esac; exec "$REAL" "$@"`)
	for range rounds {
		_ = os.Remove(pidFile)
		victim, killNew := b.PID, rng.IntN(2) == 0
		ended := make(chan string)
		go func() {
			_, said := b.upgrade(file, "--timeout", "10s")
			ended <- said
		}()
		if killNew {
			testkit.Eventually(t, "the new program starts", func() bool {
				text, err := os.ReadFile(pidFile)
				if err == nil {
					victim, err = strconv.Atoi(strings.TrimSpace(string(text)))
				}
				return err == nil
			})
		}
		after := time.Duration(rng.IntN(1500)) * time.Millisecond
		<-time.After(after) // a random moment of the handover
		_ = syscall.Kill(victim, syscall.SIGKILL)
		testkit.Eventually(t, "the killed program has ended", func() bool { return isGone(victim) })
		said := <-ended
		b.works()
		if strings.Contains(said, "failed authentication attempts") {
			t.Error("the command tries its token on a node that was started anew")
		}
		t.Logf("process %d killed after %s (the new one: %t); now it is %d: %s", victim, after, killNew, b.PID, said)
	}
}

// works waits until the node answers, and notes its process.
func (b *box) works() {
	b.T.Helper()
	testkit.Eventually(b.T, "the node answers", func() bool { return b.look() == nil && !isGone(b.PID) && b.answers() == nil })
}

func (b *box) answers() error {
	return hello(b.T.Context(), http.DefaultClient, b.Traffic, strings.NewReader(`{"name":"Ada"}`))
}
