//go:build linux

package upgrade_test

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/binstore/binstoretest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/upgradeapi"
	"signalbox.internal/odb"
)

// inject makes the release in testdata/faulty fail in a data directory, until remove is called.
func inject(t *testing.T, dir, fault string) (remove func()) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, fault), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	return func() { _ = os.Remove(filepath.Join(dir, fault)) }
}

func (c signedCluster) faulty() string {
	return c.build("./testdata/faulty", "-X main.realBinary="+builder.Binary(c.t))
}

// awaitState waits until the cluster's first member is in a state.
func (c signedCluster) awaitState(state string) {
	c.t.Helper()
	testkit.Eventually(c.t, "the first member is "+state, func() bool {
		now, err := c.API.Call(c.t.Context(), upgradeapi.GetClusterUpgrade, wire.None{})
		return err == nil && !now.Over() && now.Members[0].State == state
	})
}

func TestWitnessHangsAtStartup(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	c := startSigned(t, "--odb replicated")
	c.addWitness()
	release := c.faulty()
	remove := inject(t, filepath.Join(c.tmp, "third"), "hang")
	c.expect(1, "third: version dev did not start within 20s; output: waiting for the license server; every member runs its previous binary", release, "--cluster", "--timeout", "40s")
	remove()
	c.expect(0, "is done", release, "--cluster", "--timeout", "40s") // the witness outlives the start timeout
}

func TestUnsupervisedNodeSurvivesBrokenReleases(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	signer := binstoretest.NewSigner(t)
	c := signedCluster{startBy(t, "up --traffic "+testkit.Address(t)+" --control "+testkit.Address(t), "SIGNALBOX_UPGRADE_KEYS="+signer.PublicKey), t, signer}
	release, first := c.faulty(), c.PID

	remove := inject(t, c.dir, "exit")
	c.expect(1, "it exited (exit status 1); output: cannot open postgres://ada:•••@db", release, "--cluster")
	remove()

	output := make(chan string, 1)
	go func() { _, text := c.upgrade(release, "--cluster"); output <- text }()
	testkit.Eventually(t, "the release has taken over", func() bool { return strings.Contains(c.log(), "new binary has taken over") })
	testkit.Eventually(t, "the release has logged that", func() bool { return strings.Contains(c.log(), "took over from previous binary") })
	testkit.Succeeds(t, c.look)
	_ = syscall.Kill(c.PID, syscall.SIGABRT) // the runtime writes a crash report
	testkit.Eventually(t, "the first process serves again", func() bool { return c.look() == nil && c.PID == first && c.answers() == nil })
	if text := <-output; !strings.Contains(text, "exited after it had taken over (exit status 2); output: SIGABRT: abort") {
		t.Errorf("the command printed:\n%s", text)
	}
	if !strings.Contains(c.log(), "SIGABRT: abort") {
		t.Error("the host's log lacks the crash report")
	}

	c.expect(0, "is done", release, "--cluster")
	if strings.Count(c.log(), "took over from previous binary") != 2 {
		t.Error("the host's log lacks lines of the new binary")
	}
}

// A node that an administrator drains is healthy, and stays drained.
func TestNodeIsDrainedDuringUpgrade(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	c := startSigned(t, "")
	drain := func(name string) {
		testkit.Succeeds(t, func() error {
			_, err := c.API.Call(t.Context(), nodeapi.SetRotationOp, wire.WithNameAndBody(name, nodeapi.SetRotation{Rotation: odb.Draining}))
			return err
		})
	}
	drain("node-1")
	release, code := c.faulty(), make(chan int, 1)
	go func() {
		got, text := c.upgrade(release, "--cluster", "--timeout", "40s")
		t.Log(text)
		code <- got
	}()
	c.awaitState(upgradeapi.MemberSwitched)
	drain("node-2")
	if got := <-code; got != 0 {
		t.Fatalf("exit code %d", got)
	}
	for _, name := range []string{"node-1", "node-2"} {
		if n, err := c.API.Call(t.Context(), nodeapi.GetNode, wire.Name{Name: name}); err != nil || n.Node.Rotation != string(odb.Draining) {
			t.Errorf("%s is %s (%v)", name, n.Node.Rotation, err)
		}
	}
}

func TestTestedNodeRestartsAfterMigration(t *testing.T) {
	later := next.program(t)
	t.Parallel()
	c := startSigned(t, "")
	wait := c.upgradeInBackground(c.signed(later))
	c.awaitState(upgradeapi.MemberTested)
	migrations := strings.Count(c.log(), "database migrated")
	testkit.Eventually(t, "node-2 has migrated the ODB", func() bool { return strings.Count(c.log(), "database migrated") > migrations })
	_ = syscall.Kill(c.node("node-1").PID, syscall.SIGKILL)
	wait()
	if !strings.Contains(c.log(), "this binary supports only up to") || !c.runsStoredBinary("node-1") {
		t.Error("node-1 did not go from its previous binary to the stored one")
	}
}
