package rolling

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/internal/platform/binstore"
	"signalbox.internal/node/wire/upgradeapi"
	"signalbox.internal/odb"
)

// After a rollback, a migration by another release makes no node adopt the rejected one.
func TestRejectedBinaryDoesNotFollowMigration(t *testing.T) {
	simulate(t, func(t *testing.T, c *simCluster) {
		c.begin("2.0.0 migrates unhealthy@c")
		c.expectEnd(upgradeapi.ClusterUpgradeRolledBack, "failed its test start", oldVersion)
		<-time.After(2 * idleEvery)               // simulated time
		for _, name := range []string{"b", "c"} { // b has passed its test
			m, log := c.member(name), slog.New(slog.DiscardHandler)
			m.kill()
			ctx, cancel := context.WithTimeout(t.Context(), 3*stepTimeout)
			_ = NewMember(MemberConfig{
				Version: oldVersion, Binaries: m.binaries, Process: &simMember{simCluster: c, restart: cancel}, Log: log,
				Store:  brokenODB{err: &odb.Away{Err: &odb.SchemaTooNew{At: 9, Supported: 8}}},
				Active: func() bool { return true }, Problems: func(context.Context) map[string]string { return nil },
			}).Run(ctx)
			cancel()
			if m.binaries.Select("/installed", oldVersion, log) != "" {
				t.Errorf("%s has switched", name)
			}
		}
	})
}

func TestOutputIsSeparateFromError(t *testing.T) {
	simulate(t, func(t *testing.T, c *simCluster) {
		b := c.member("b")
		c.begin("2.0.0 isolated@b")
		for b.running()[0] == oldVersion {
			<-time.After(lookEvery / 5) // simulated time
		}
		var output binstore.Output
		_, _ = output.Write([]byte("a log line"))
		b.kill()
		b.binaries.SaveOutput(&output)
		if err := b.binaries.Abandon("it hangs"); err != nil {
			t.Fatal(err)
		}
		b.start()
		plain := c.await(upgradeapi.ClusterUpgrade.Over)
		full, err := c.member("a").api().StateWithOutput(t.Context())
		if err != nil || !strings.HasPrefix(plain.Error, "b: ") {
			t.Fatalf("got %+v, %v", plain, err)
		}
		for i, s := range plain.Members {
			if strings.Contains(plain.Error+s.Error, "a log line") || s.Name == "b" && full.Members[i].Error != s.Error+"; output: a log line" {
				t.Errorf("got %+v and %+v", s, full.Members[i])
			}
		}
		if full.Error != plain.Error+"; output: a log line" {
			t.Errorf("got %q", full.Error)
		}
	})
}
