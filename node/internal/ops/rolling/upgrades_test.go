package rolling

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/binstore"
	"signalbox.internal/node/wire/upgradeapi"
	"signalbox.internal/odb"
)

// simulate runs a test on nodes a, b and c and witness w. They are upgraded in the order w, b, c, a.
func simulate(t *testing.T, test func(*testing.T, *simCluster)) {
	t.Helper()
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) { test(t, newSimCluster(t, "a", "b", "c", "w")) })
}

func expectText(t *testing.T, got, want string) {
	t.Helper()
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func expectError(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

func TestUpgradeSwitchesOneMemberAtATime(t *testing.T) {
	simulate(t, func(t *testing.T, c *simCluster) {
		c.begin("2.0.0")
		c.await(func(u upgradeapi.ClusterUpgrade) bool {
			if !u.Committed && c.history("announces") != "" {
				t.Fatalf("before the commit: %s", c.history("announces"))
			}
			return u.Committed
		})
		_, err := c.member("b").api().Abort(t.Context(), "ada")
		expectError(t, err, "can no longer be rolled back")
		c.expectEnd(upgradeapi.ClusterUpgradeDone, "", "2.0.0")
		expectText(t, c.history("serves", "on trial"), "w serves 2.0.0, b serves 2.0.0, c serves 2.0.0, a serves 2.0.0")
		synctest.Wait()
		if !strings.Contains(c.history("announces"), "w announces") || !slices.Equal(c.audit, []string{odb.AuditDone}) {
			t.Errorf("announcements: %s; audit log: %v", c.history("announces"), c.audit)
		}

		c.begin("3.0.0 crashes@c") // the previous binary is now a stored one
		c.expectEnd(upgradeapi.ClusterUpgradeRolledBack, "c: version 3.0.0 failed to start 3 times", "2.0.0")
		c.begin("2.0.0") // the members already run it
		c.expectEnd(upgradeapi.ClusterUpgradeDone, "", "2.0.0")
	})
}

func TestUpgradeRollsBack(t *testing.T) {
	testkit.Sequential(t)
	for binary, reason := range map[string]string{
		"2.0.0 crashes@c":            "c: version 2.0.0 failed to start 3 times",
		"2.0.0 unhealthy@a":          "channel/orders: it broke",
		"2.0.0 isolated@c":           "c: ",
		"2.0.0 migrates unhealthy@c": "c: version 2.0.0 failed its test start",
	} {
		t.Run(binary, func(t *testing.T) {
			simulate(t, func(t *testing.T, c *simCluster) {
				c.begin(binary)
				c.expectEnd(upgradeapi.ClusterUpgradeRolledBack, reason, oldVersion)
				expectText(t, c.history("announces", "migrates"), "")
				if !strings.Contains(c.history("2.0.0"), "b ") {
					t.Error("no member had switched")
				}
			})
		})
	}
}

func TestMigrationWaitsForTheLastMember(t *testing.T) {
	simulate(t, func(t *testing.T, c *simCluster) {
		c.begin("2.0.0 migrates")
		c.expectEnd(upgradeapi.ClusterUpgradeDone, "", "2.0.0")
		expectText(t, c.history("tests", "migrates"), "b tests 2.0.0, c tests 2.0.0, a tests 2.0.0, w migrates, b migrates, c migrates, a migrates")
	})
}

func TestRejectionBeforeAnySwitch(t *testing.T) {
	testkit.Sequential(t)
	simulate(t, func(t *testing.T, c *simCluster) {
		_, err := c.upload(binstore.Platform, "0.9.0")
		expectError(t, err, "version 0.9.0 is older than the running version 1.0.0")
		_, err = c.upload("linux/riscv64", "2.0.0")
		expectError(t, err, "built for linux/riscv64, which no member uses")
		c.begin("2.0.0 unfit@c")
		c.expectEnd(upgradeapi.ClusterUpgradeRejected, "c: it rejects the settings", oldVersion)

		c.member("w").kill()
		c.begin("2.0.0")
		c.expectEnd(upgradeapi.ClusterUpgradeRejected, "w: timed out after 1m0s while preparing", oldVersion)

		c.member("b").kill()
		if err := writeReport(t.Context(), c.member("a"), "w", report{Platform: "linux/riscv64"}); err != nil {
			t.Fatal(err)
		}
		b, _ := c.upload(binstore.Platform, "2.0.0")
		_, err = c.member("a").api().Begin(t.Context(), upgradeapi.BeginClusterUpgrade{Binaries: []string{b.SHA256}, TimeoutSeconds: int64(stepTimeout.Seconds())}, "ada")
		expectError(t, err, "b does not respond; w: it needs a binary for linux/riscv64")
		expectText(t, c.history("serves"), "")
	})
}

func TestAbortedUpgrade(t *testing.T) {
	simulate(t, func(t *testing.T, c *simCluster) {
		c.begin("2.0.0")
		c.awaitStep("b", upgradeapi.MemberSwitched)
		_, err := c.upload(binstore.Platform, "3.0.0")
		expectError(t, err, "a cluster upgrade is in progress")
		expectError(t, New(Config{Store: c.member("a")}).requireIdle(t.Context()), "a cluster upgrade is in progress")
		if _, err := c.member("b").api().Abort(t.Context(), "bob"); err != nil {
			t.Fatal(err)
		}
		c.expectEnd(upgradeapi.ClusterUpgradeRolledBack, "aborted by bob", oldVersion)
	})
}

func TestUpgradeSurvivesItsCoordinator(t *testing.T) {
	simulate(t, func(t *testing.T, c *simCluster) {
		c.begin("2.0.0")
		c.awaitStep("w", upgradeapi.MemberSwitching)
		lost := c.member(c.await(func(upgradeapi.ClusterUpgrade) bool { return true }).Driver)
		lost.kill()
		c.await(func(u upgradeapi.ClusterUpgrade) bool { return u.Driver != lost.name })
		lost.start()
		c.expectEnd(upgradeapi.ClusterUpgradeDone, "", "2.0.0")
	})
}

func TestMemberThatDiesAfterItsSwitch(t *testing.T) {
	testkit.Sequential(t)
	simulate(t, func(t *testing.T, c *simCluster) {
		c.begin("2.0.0")
		c.awaitStep("b", upgradeapi.MemberSwitched)
		b := c.member("b")
		b.kill()
		c.expectEnd(upgradeapi.ClusterUpgradeFailed, "b has not rolled back", oldVersion)
		b.start()
		<-time.After(stepTimeout) // simulated time
		expectText(t, b.running()[0], oldVersion)
	})
}

func TestNoSwitchWhileANodeIsDown(t *testing.T) {
	testkit.Sequential(t)
	simulate(t, func(t *testing.T, c *simCluster) {
		c.begin("2.0.0")
		c.awaitStep("b", upgradeapi.MemberSwitched)
		c.member("b").kill()
		c.awaitStep("c", upgradeapi.MemberSwitched)
		<-time.After(stepTimeout / 2) // simulated time
		expectText(t, c.member("a").running()[0], oldVersion)
		expectText(t, c.await(func(upgradeapi.ClusterUpgrade) bool { return true }).Members[3].Waiting, "b does not respond")
		c.member("b").start()
		c.expectEnd(upgradeapi.ClusterUpgradeDone, "", "2.0.0")
	})
}

func TestMemberThatMissesTheCommit(t *testing.T) {
	testkit.Sequential(t)
	simulate(t, func(t *testing.T, c *simCluster) {
		c.begin("2.0.0")
		c.awaitStep("a", upgradeapi.MemberConfirming)
		w := c.member("w")
		c.await(func(upgradeapi.ClusterUpgrade) bool {
			r, _ := readReport(t.Context(), w, "w")
			return r.Done == upgradeapi.MemberConfirming
		})
		w.kill()
		c.expectEnd(upgradeapi.ClusterUpgradeFailed, "w: timed out after 1m0s while finishing", "2.0.0")
		w.start()
		<-time.After(stepTimeout) // simulated time
		if state, _ := w.binaries.State(); state.Current.Version != "2.0.0" || state.Starts != 0 {
			t.Errorf("the witness has the state %+v", state)
		}
	})
}

func TestForgottenUpgradeRollsBack(t *testing.T) {
	simulate(t, func(t *testing.T, c *simCluster) {
		c.begin("2.0.0")
		c.awaitStep("b", upgradeapi.MemberSwitched)
		for _, m := range c.members {
			m.kill()
		}
		<-time.After(2 * forgottenAfter) // simulated time
		for _, m := range c.members {
			m.start()
		}
		c.expectEnd(upgradeapi.ClusterUpgradeRolledBack, "no node has continued", oldVersion)
	})
}
