package components_test

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/ops/bootstrap"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/internal/platform/binstore"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/service"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/upgrade"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/upgradeapi"
	"signalbox.internal/odb/sqldb"
)

func loopback() map[string]string {
	return map[string]string{"name": "a", "traffic": "127.0.0.1:0", "control": "127.0.0.1:0", "gossip": "127.0.0.1:0", "announce": "false"}
}

// initNode creates a node that is not running yet, and opens its ODB.
func initNode(t *testing.T) (config.Config, *sqldb.DB) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "node")
	kittest.Check(t, bootstrap.Init(t.Context(), bootstrap.Config{Dir: dir, Values: loopback(), Log: slog.New(slog.DiscardHandler)}))
	cfg, _, err := config.Load(dir, nil, nil)
	kittest.Check(t, err)
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: cfg.ODB})
	kittest.Check(t, err)
	t.Cleanup(func() { _ = db.Close() })
	return cfg, db
}

// setUpgrade stores the state of an upgrade in the released format.
func setUpgrade(t *testing.T, db *sqldb.DB, u upgradeapi.ClusterUpgrade) {
	t.Helper()
	current, _, err := smallstate.ClusterUpgrade.ReadHead(t.Context(), db)
	kittest.Check(t, err)
	text := kittest.JSON(t, u)
	sum := sha256.Sum256([]byte(text))
	_, err = smallstate.ClusterUpgrade.Write(t.Context(), db, current, text, hex.EncodeToString(sum[:8]))
	kittest.Check(t, err)
}

type newService struct{}

func (newService) Spec() service.Spec                                    { return service.Spec{Name: "release.added"} }
func (newService) Handle(context.Context, *service.Call) ([]byte, error) { return nil, nil }

func TestCompiledServicesAreDefinedAfterCommit(t *testing.T) {
	t.Parallel()
	cfg, db := initNode(t)
	log, binaries, hash := slog.New(slog.DiscardHandler), binstore.New(cfg.Dir, ""), strings.Repeat("a", 64)
	kittest.Check(t, os.MkdirAll(filepath.Dir(binaries.Path(hash)), 0o700))
	kittest.Check(t, binaries.Save(binstore.State{Attempt: binstore.Attempt{Upgrade: "u", Phase: binstore.Trial, To: binstore.Binary{SHA256: hash}, TimeoutSeconds: 3600}}))
	setUpgrade(t, db, upgradeapi.ClusterUpgrade{ID: "u", State: upgradeapi.ClusterUpgradeSwitching})
	_, err := db.TakeLease(t.Context(), smallstate.CoordinatorLease.Name(), "test", time.Hour) // the test coordinates
	kittest.Check(t, err)
	process, err := upgrade.New(upgrade.Config{Running: binaries.Path(hash), Log: log})
	kittest.Check(t, err)
	n, err := node.Open(t.Context(), node.Options{Config: cfg, Upgrade: process, Log: log, Compiled: []service.Module{service.Compiled("release", newService{})}})
	kittest.Check(t, err)
	ended := make(chan error, 1)
	go func() { ended <- n.Run(t.Context()) }()
	t.Cleanup(func() { <-ended })
	testkit.Eventually(t, "the member reports its start", binaries.Started)

	defined := func() bool {
		snapshot, err := db.Load(t.Context())
		kittest.Check(t, err)
		_, found := snapshot.Get("service", "release.added")
		return found
	}
	if defined() {
		t.Fatal("the service is defined although the binary can still be rolled back")
	}
	setUpgrade(t, db, upgradeapi.ClusterUpgrade{ID: "u", State: upgradeapi.ClusterUpgradeDone, Committed: true})
	testkit.Eventually(t, "the service is defined", defined)
}

func TestRestoreDiscardsUpgradeResult(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.Sequential(t) // scrypt
	t.Parallel()
	const passphrase = "correct horse battery staple"
	cfg, db := initNode(t)
	setUpgrade(t, db, upgradeapi.ClusterUpgrade{ID: "u", State: upgradeapi.ClusterUpgradeDone})
	file, err := os.Create(filepath.Join(t.TempDir(), "backup"))
	kittest.Check(t, err)
	_, err = nodetest.Start(t, nodetest.Options{Dir: cfg.Dir}).API.Backup(t.Context(), passphrase, file)
	kittest.Check(t, err)
	kittest.Check(t, file.Close())

	dir := filepath.Join(t.TempDir(), "restored")
	_, err = recovery.Restore(t.Context(), recovery.RestoreConfig{File: file.Name(), Passphrase: passphrase, Dir: dir, Values: loopback(), Log: slog.New(slog.DiscardHandler)})
	kittest.Check(t, err)
	got, err := nodetest.Start(t, nodetest.Options{Dir: dir}).API.Call(t.Context(), upgradeapi.GetClusterUpgrade, wire.None{})
	if err != nil || got.State != upgradeapi.ClusterUpgradeNone {
		t.Errorf("the restored cluster shows the upgrade %+v (%v)", got, err)
	}
}
