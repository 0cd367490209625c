package rolling

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/binstore"
	"signalbox.internal/node/internal/platform/binstore/binstoretest"
	"signalbox.internal/node/wire/upgradeapi"
	"signalbox.internal/odb"
)

func (m *simMember) CanHandOver() bool                            { return false }
func (m *simMember) Replace(context.Context, time.Duration) error { return errors.ErrUnsupported }

// brokenODB fails every read.
type brokenODB struct {
	odb.Marks
	err error
}

func (b brokenODB) Mark(context.Context, string) (odb.Mark, error) { return odb.Mark{}, b.err }

func TestNodeFollowsMigration(t *testing.T) {
	migrated := &odb.Away{Err: &odb.SchemaTooNew{At: 9, Supported: 8}}
	for name, c := range map[string]struct {
		phase  binstore.Phase
		binary string
		odbErr error
		after  time.Duration // when it switches; negative: never
	}{
		"tested":          {binstore.Tested, "2.0.0", migrated, 0},
		"failed start":    {binstore.Abandoned, "2.0.0", migrated, stepTimeout},
		"failed handover": {binstore.Final, "2.0.0", migrated, stepTimeout},
		"outage":          {binstore.Tested, "2.0.0", &odb.Away{Err: errors.New("refused")}, -1},
		"unfit binary":    {binstore.Tested, "2.0.0 unfit", migrated, -1},
	} {
		t.Run(name, func(t *testing.T) {
			testkit.Bubble(t, func(t *testing.T) {
				signer, content := binstoretest.NewSigner(t), binstoretest.Executable(binstore.Platform, c.binary)
				store := binstore.New(t.TempDir(), signer.PublicKey)
				b, err := store.Receive(bytes.NewReader(content), -1, signer.Sign(content))
				attempt := binstore.Attempt{Phase: c.phase, To: binstore.Binary{SHA256: b.SHA256, Version: "2.0.0"}, TimeoutSeconds: int64(stepTimeout / time.Second)}
				if err := errors.Join(err, store.Save(binstore.State{Attempt: attempt})); err != nil {
					t.Fatal(err)
				}
				if c.phase != binstore.Tested {
					_ = store.MarkFinal(attempt) // the node does not switch without it
				}
				ctx, restart := context.WithTimeout(t.Context(), 3*stepTimeout)
				defer restart()
				start, log := time.Now(), slog.New(slog.DiscardHandler)
				_ = NewMember(MemberConfig{
					Version: oldVersion, Binaries: store, Process: &simMember{simCluster: &simCluster{}, restart: restart}, Store: brokenODB{err: c.odbErr}, Log: log,
					Active: func() bool { return true }, Problems: func(context.Context) map[string]string { return nil },
				}).Run(ctx)
				switched, took := store.Select("/installed", oldVersion, log) != "", time.Since(start)
				if switched != (c.after >= 0) || switched && (took < c.after || took > c.after+idleEvery) {
					t.Errorf("switched: %t after %s, want after %s", switched, took, c.after)
				}
			})
		})
	}
}

func TestRejectionNamesMemberAndRemedy(t *testing.T) {
	simulate(t, func(t *testing.T, c *simCluster) {
		w := c.member("w")
		w.kill()
		w.binaries = binstore.New(t.TempDir(), binstoretest.NewSigner(t).PublicKey)
		w.start()
		c.begin("2.0.0")
		c.expectEnd(upgradeapi.ClusterUpgradeRejected, "w: the binary is signed with key", oldVersion)
		c.expectEnd(upgradeapi.ClusterUpgradeRejected, "SIGNALBOX_UPGRADE_KEYS for a witness", oldVersion)
	})
}

// Neither a rollback nor a later upload deletes the stored binary that the members returned to.
func TestRollbackRetainsRunningBinary(t *testing.T) {
	simulate(t, func(t *testing.T, c *simCluster) {
		c.begin("2.0.0")
		c.expectEnd(upgradeapi.ClusterUpgradeDone, "", "2.0.0")
		for _, broken := range []string{"3.0.0 crashes@a", "4.0.0 crashes@c"} {
			c.begin(broken)
			c.expectEnd(upgradeapi.ClusterUpgradeRolledBack, "failed to start", "2.0.0")
		}
		for _, m := range c.members {
			m.kill()
			m.start()
		}
		synctest.Wait()
		c.expectEnd(upgradeapi.ClusterUpgradeRolledBack, "", "2.0.0")
	})
}

func TestLongestReportFitsIntoMark(t *testing.T) {
	t.Parallel()
	store, _ := newStore(t)
	for _, character := range []string{`"`, "<", "\x00", "\u2028", "\xff"} {
		text, version := strings.Repeat(character, 5000), "10.10.10+10000.g0123abc"
		r := report{Version: version, To: version, Platform: "windows/amd64", Upgrade: odb.NewID(), Done: upgradeapi.MemberConfirming, Obstacle: text, Waiting: text, Error: text}
		if err := writeReport(t.Context(), store, "a", r); err != nil {
			t.Errorf("%q: %v", character, err)
		}
	}
}
