//go:build unix

package upgrade_test

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/statusapi"
)

// One of three nodes changes its program, and each has the others answer their part of the
// requests: neither its own clients notice anything, nor those of another node.
func TestClientsOfAnotherNode(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	b := startBy(t, "up --nodes 3")
	b.Apply("kind: balancer\nname: balancer\nspec: {local_first: false, check_timeout: 5s}\n")
	other := &box{dir: filepath.Join(filepath.Dir(b.dir), "node-2"), tmp: b.tmp}
	other.T = t
	if err := other.look(); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "all nodes know the channel", func() bool {
		status, err := b.API.Call(t.Context(), statusapi.GetStatus, wire.None{})
		return err == nil && status.Level && other.answers() == nil
	})
	end, endOwn := other.load(), b.load()
	b.answersFor("node-2")
	before := b.PID
	if code, said := b.upgrade(builder.Binary(t)); code != 0 {
		t.Errorf("exit code %d: %s", code, said)
	}
	if err := b.look(); err != nil || b.PID == before {
		t.Errorf("process %d runs the node as before (%v)", b.PID, err)
	}
	b.answersFor("node-2")
	end()
	endOwn()
}

// The supervisor of several nodes starts one that died with the program that signalbox
// upgrade has named, also when a link has led to another one before.
func TestSupervisorsNextStart(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	b := startBy(t, "up --nodes 2")
	mark := filepath.Join(b.tmp, "mark")
	fresh := b.program(`case "$*" in version*|*--try*) ;; *) echo $$ >>` + mark + `;; esac; exec "$REAL" "$@"`)
	b.linkTo(fresh)
	if code, said := b.upgrade(fresh); code != 0 || !strings.Contains(said, "by its supervisor will use "+b.link+", which is the same binary") {
		t.Fatalf("exit code %d: %s", code, said)
	}
	if err := b.look(); err != nil {
		t.Fatal(err)
	}
	_ = syscall.Kill(b.PID, syscall.SIGKILL)
	b.works()
	if text, err := os.ReadFile(mark); err != nil || !strings.Contains(string(text), strconv.Itoa(b.PID)+"\n") {
		t.Errorf("process %d runs the node; the new program was %q (%v)", b.PID, text, err)
	}
}

// answersFor returns when the node has answered some more of another one's requests.
func (b *box) answersFor(other string) {
	b.T.Helper()
	const some = 50
	count := func() int64 {
		now, err := b.API.Call(b.T.Context(), nodeapi.GetBalancer, wire.None{})
		if err != nil {
			b.T.Fatal(err)
		}
		for _, v := range now.Views {
			if v.Name == "node-1" && v.By == other {
				return v.Requests
			}
		}
		return 0
	}
	before := count()
	testkit.Eventually(b.T, "it answers requests that come to "+other, func() bool { return count() >= before+some })
}
