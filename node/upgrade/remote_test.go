//go:build linux

package upgrade_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/binstore/binstoretest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/alertapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/upgradeapi"
)

// signedCluster is a cluster of up --nodes 2 that trusts a signer.
type signedCluster struct {
	*box
	t      *testing.T
	signer binstoretest.Signer
}

func startSigned(t *testing.T, flags string) signedCluster {
	t.Helper()
	signer := binstoretest.NewSigner(t)
	c := signedCluster{startBy(t, "up --nodes 2 "+flags, "SIGNALBOX_UPGRADE_KEYS="+signer.PublicKey), t, signer}
	c.awaitMembers(2, "dev")
	return c
}

// awaitMembers waits until all members can be upgraded and run a version.
func (c signedCluster) awaitMembers(count int, version string) {
	c.t.Helper()
	testkit.Eventually(c.t, "all members run "+version, func() bool {
		members, err := c.API.List(c.t.Context(), upgradeapi.ListUpgradeMembers, wire.None{})
		for _, m := range members {
			if m.Obstacle != "" || m.Version != version {
				return false
			}
		}
		return err == nil && len(members) == count
	})
}

// alertsOfUpgrade reports whether the alert upgrade-failed is open.
func (c signedCluster) alertsOfUpgrade() bool {
	c.t.Helper()
	var alerts alertapi.Alerts
	testkit.Succeeds(c.t, func() (err error) {
		alerts, err = c.API.Call(c.t.Context(), alertapi.ListAlerts, wire.None{})
		return err
	})
	return slices.ContainsFunc(alerts.Items, func(a alertapi.Alert) bool { return a.Condition == healthapi.ConditionUpgradeFailed })
}

// signed returns a signed link to a binary.
func (c signedCluster) signed(binary string) string {
	c.t.Helper()
	path := filepath.Join(c.t.TempDir(), "release")
	if err := os.Symlink(binary, path); err != nil {
		c.t.Fatal(err)
	}
	c.signer.SignFile(c.t, path)
	return path
}

// build builds and signs a release.
func (c signedCluster) build(pkg, ldflags string) string {
	c.t.Helper()
	path := filepath.Join(c.t.TempDir(), "release")
	if out, err := testkit.Go(c.t, "build", "-ldflags", "-s -w "+ldflags, "-o", path, pkg).CombinedOutput(); err != nil {
		c.t.Fatalf("build %s: %v\n%s", pkg, err, out)
	}
	return c.signed(path)
}

// expect runs signalbox upgrade, and checks its exit code and a part of its output.
func (c signedCluster) expect(code int, text, first string, args ...string) {
	c.t.Helper()
	if got, said := c.upgrade(first, args...); got != code || !strings.Contains(said, text) {
		c.t.Fatalf("exit code %d, want %d and %q:\n%s", got, code, text, said)
	}
}

// upgradeInBackground starts a cluster upgrade that must succeed.
func (c signedCluster) upgradeInBackground(release string) (wait func()) {
	var command sync.WaitGroup
	c.t.Cleanup(command.Wait)
	command.Go(func() {
		if code, said := c.upgrade(release, "--cluster", "--wait"); code != 0 {
			c.t.Errorf("exit code %d:\n%s", code, said)
		}
	})
	return command.Wait
}

func (c signedCluster) awaitSwitching() (now upgradeapi.ClusterUpgrade) {
	c.t.Helper()
	tick := time.Tick(250 * time.Millisecond) // faster polling would inflate the node's heap
	testkit.Eventually(c.t, "the members are switching", func() bool {
		<-tick
		now, _ = c.API.Call(c.t.Context(), upgradeapi.GetClusterUpgrade, wire.None{})
		return now.State == upgradeapi.ClusterUpgradeSwitching
	})
	return now
}

// node returns a node as its run file describes it now.
func (c signedCluster) node(name string) *box {
	c.t.Helper()
	b := &box{dir: filepath.Join(filepath.Dir(c.dir), name), tmp: c.tmp}
	b.T = c.t
	testkit.Eventually(c.t, name+" runs", func() bool { return b.look() == nil && !isGone(b.PID) })
	return b
}

func (c signedCluster) runsStoredBinary(name string) bool {
	b := c.node(name)
	command, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", b.PID))
	return strings.HasPrefix(string(command), filepath.Join(b.dir, "upgrade"))
}

// addWitness starts a witness that has no supervisor.
func (c signedCluster) addWitness() {
	c.t.Helper()
	token := c.JoinToken(joinapi.CreateJoinToken{Witness: true})
	cmd := exec.Command(builder.Binary(c.t), "witness", token.Token, "--name", "third", "--listen", testkit.Address(c.t), "--dir", filepath.Join(c.tmp, "third"))
	var log strings.Builder
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), "SIGNALBOX_UPGRADE_KEYS="+c.signer.PublicKey), &log, &log
	if err := cmd.Start(); err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() {
		if err := errors.Join(cmd.Process.Signal(syscall.SIGTERM), cmd.Wait()); err != nil || c.t.Failed() {
			c.t.Errorf("the witness ended with %v:\n%s", err, &log)
		}
	})
	c.awaitMembers(3, "dev")
}

// anonymousRSS returns the resident memory of a process in kB, without the pages of its binary.
func anonymousRSS(pid int) (kB int) {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	_, rest, _ := strings.Cut(string(status), "RssAnon:")
	_, _ = fmt.Sscan(rest, &kB)
	return kB
}

// watchRSS returns a function that reports by how many kB a process has grown at its peak.
func watchRSS(t *testing.T, pid int) (growth func() int) {
	t.Helper()
	before, peak := anonymousRSS(pid), 0
	ctx, stop := context.WithCancel(t.Context())
	var sampling sync.WaitGroup
	sampling.Go(func() {
		for tick := time.Tick(20 * time.Millisecond); ctx.Err() == nil; <-tick {
			peak = max(peak, anonymousRSS(pid))
		}
	})
	return func() int { stop(); sampling.Wait(); return peak - before }
}

func TestClusterUpgrade(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	c := startSigned(t, "")
	c.expect(0, "No cluster upgrade has been run yet", "--status")
	c.expect(4, "no cluster upgrade is in progress", "--abort")
	c.expect(3, "requires a signed binary", c.link, "--cluster")
	foreign := filepath.Join(c.tmp, "foreign")
	if err := os.WriteFile(foreign, binstoretest.Executable("windows/amd64", ""), 0o600); err != nil {
		t.Fatal(err)
	}
	binstoretest.NewSigner(t).SignFile(t, foreign)
	c.expect(1, "is not trusted", foreign, "--cluster")
	c.expect(1, "built for windows/amd64, which no member uses", c.signed(foreign), "--cluster")

	release := c.signed(builder.Binary(t))
	uploaded, fetched := watchRSS(t, c.PID), watchRSS(t, c.node("node-2").PID)
	wait := c.upgradeInBackground(release)
	c.awaitSwitching()
	grown := map[string]int{"node-1": uploaded(), "node-2": fetched()}
	wait()
	for name, growth := range grown {
		testkit.Report(t, testkit.Measured("memory growth of "+name, float64(growth), "kB").AtMost(30_000))
		if !c.runsStoredBinary(name) {
			t.Errorf("%s does not run the stored binary", name)
		}
	}
}

func TestClusterUpgradeFaults(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	c := startSigned(t, "--odb replicated")
	c.addWitness()
	broken := func(member string) string {
		return c.build("./testdata/broken", "-X main.realBinary="+builder.Binary(t)+" -X main.failsIn="+filepath.Join(c.tmp, member))
	}
	c.expect(1, "third: version dev failed to start 3 times", broken("third"), "--cluster")
	end := c.load()
	c.expect(1, "node-2: reverted", broken("node/node-1"), "--cluster")
	end()
	if c.runsStoredBinary("node-1") || c.runsStoredBinary("node-2") {
		t.Fatal("a node has not rolled back")
	}
	testkit.Eventually(t, "the rollback fires an alert", c.alertsOfUpgrade)

	release := c.build("signalbox.internal/node/cmd/signalbox", "-X main.version=9.0.0")
	wait := c.upgradeInBackground(release)
	_ = syscall.Kill(c.node(c.awaitSwitching().Driver).PID, syscall.SIGKILL)
	wait()
	c.awaitMembers(3, "9.0.0")
	testkit.Eventually(t, "the finding of the rollback ends", func() bool { // after restarts, its alert stays open for a minute
		status, err := c.API.Call(t.Context(), statusapi.GetStatus, wire.None{})
		return err == nil && !slices.ContainsFunc(status.Health.Findings, func(f healthapi.Finding) bool { return f.Condition == healthapi.ConditionUpgradeFailed })
	})

	killed := c.node("node-2").PID
	_ = syscall.Kill(killed, syscall.SIGKILL)
	testkit.Eventually(t, "node-2 has restarted", func() bool { return c.node("node-2").PID != killed })
	if got := c.node("node-2").Version; got != "9.0.0" {
		t.Errorf("after a restart, node-2 runs version %s", got)
	}
	c.expect(1, "version dev is older than the running version 9.0.0", c.signed(builder.Binary(t)), "--cluster")
}

func TestClusterUpgradeWithMigration(t *testing.T) {
	later := next.program(t)
	t.Parallel()
	t.Run("sqlite", func(t *testing.T) {
		t.Parallel()
		c := startSigned(t, "")
		shared := &box{Node: c.Node, dir: filepath.Dir(c.dir)} // the nodes share its ODB
		failing := c.build("./testdata/broken", "-X main.realBinary="+later+" -X main.failsIn="+c.dir)
		c.expect(1, "node-2: tested", failing, "--cluster")
		before := shared.schema()
		if before != laterSchema-1 {
			t.Fatalf("after the rollback, the schema is %d", before)
		}
		c.expect(0, "is done", c.signed(later), "--cluster", "--wait")
		if !strings.Contains(c.log(), fmt.Sprintf("from=%d to=", before)) {
			t.Error("the ODB was not migrated")
		}
	})
	t.Run("replicated", func(t *testing.T) {
		t.Parallel()
		c := startSigned(t, "--odb replicated")
		c.addWitness()
		c.expect(0, "node-1: tested", c.signed(later), "--cluster", "--wait")
	})
}
