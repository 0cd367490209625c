package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"

	"signalbox.internal/node/internal/ops/rejoin"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/storage/durable"
	"signalbox.internal/node/internal/storage/lastgood"
	"signalbox.internal/node/internal/storage/link"
	"signalbox.internal/node/internal/storage/placement"
	"signalbox.internal/odb"
)

// firstOpen is how long the ODB may take to open at the start of a node that can
// start without it.
const firstOpen = 10 * time.Second

// openStore opens the ODB. A node that has a last good configuration starts
// without it, and the link goes on trying.
func (n *Node) openStore(ctx context.Context) error {
	file, err := lastgood.NewFile(lastgood.Config{
		Path:    filepath.Join(n.cfg.Dir, datadir.LastGood),
		Box:     n.keyring,
		Cluster: n.cfg.Cluster,
	})
	if err != nil {
		return err
	}
	place := placement.Place{
		Dir:     n.cfg.Dir,
		DSN:     n.cfg.ODB,
		Keyring: n.keyring,
		Log:     n.log,
		AsItIs:  n.keepsSchema,
		Clock:   n.clock.Now,
		Group:   n.openReplica,
	}
	n.store = link.New(place.Start(ctx), n.log, func(ctx context.Context, dsn string) (odb.Store, error) { return place.Open(ctx, dsn) })
	n.onClose(n.store.Close)
	n.durable, n.upgrader = n.newDurable(), n.newUpgradeMember()
	n.place = placement.Running{Place: &place, Link: n.store}
	n.code = deploy.NewCache(filepath.Join(n.cfg.Dir, datadir.Packages), n.store, n.log)
	n.cache = lastgood.NewCache(lastgood.CacheConfig{
		Node:     n.cfg.Name,
		Accounts: n.store,
		File:     file,
		Code:     n.code,
		Key:      n.keyring.Primary,
		Log:      n.log,
	})
	n.store.OnAccess, n.store.Follow = n.cache.AccessChanged, n.place.Follow
	n.readLastGood(ctx, file)
	if n.keepsODB() {
		return nil // see openGroup
	}
	return n.openODB(ctx)
}

// openODB opens the ODB for the first time.
func (n *Node) openODB(ctx context.Context) error {
	if n.lastGood == nil {
		return n.store.Open(ctx)
	}
	ctx, cancel := context.WithTimeout(ctx, firstOpen)
	defer cancel()
	_ = n.store.Open(ctx) // it is kept as the reason why the ODB is away
	return nil
}

// readLastGood reads the sealed file. One that cannot be read is as good as none.
func (n *Node) readLastGood(ctx context.Context, file *lastgood.File) {
	state, err := file.Read()
	switch {
	case err == nil:
		n.lastGood = &state
		n.cache.Start(state)
		n.store.Know(state.Revision)
	case !errors.Is(err, fs.ErrNotExist):
		n.log.WarnContext(ctx, "cannot use last good configuration; the node requires the ODB to start", "error", err)
	}
}

// untilFirst brings a configuration into force before anything is served. A box that never
// had one, and keeps the ODB with others, waits for them.
func (n *Node) untilFirst(ctx context.Context) error {
	for {
		if !n.opts.Upgrade.TakenOver() { // the previous process has checked, and clients are waiting
			if err := n.group.CheckRemovalAtStart(ctx); err != nil {
				return err
			}
		}
		err := n.startConfiguration(ctx)
		if err == nil {
			return n.upgrader.Configured(n.rec.Problems())
		}
		if ctx.Err() != nil || !n.keepsODB() || odb.KindOf(err) != odb.Unavailable {
			return err
		}
		n.log.WarnContext(ctx, "waiting for other ODB replicas", "error", err)
	}
}

// startConfiguration brings a configuration into force before anything is served:
// the ODB's, or while that cannot be had the last good one.
func (n *Node) startConfiguration(ctx context.Context) error {
	defer func() {
		if n.lastGood != nil {
			n.lastGood.Definitions = nil // the snapshot has what is needed of them
		}
	}()
	err := n.rec.Step(ctx)
	if err == nil {
		n.makeClaimCode(ctx)
		return nil
	}
	err = fmt.Errorf("start node %s: %w", n.cfg.Name, err)
	if n.lastGood == nil || ctx.Err() != nil || errors.Is(err, ErrRemoved) {
		return err
	}
	snap, serr := n.lastGood.Snapshot()
	if serr := n.rec.Serve(ctx, snap, serr); serr != nil {
		return errors.Join(err, fmt.Errorf("start node %s with the last good configuration: %w", n.cfg.Name, serr))
	}
	_, why := n.rec.Health()
	n.log.WarnContext(ctx, "starting with last good configuration", "revision", snap.Revision(), "saved", n.lastGood.Saved, "error", why)
	return nil
}

// beforeFirstRead does what has to be done before the configuration is read for the first time.
func (n *Node) beforeFirstRead(ctx context.Context) error {
	if err := n.registerCompiled(ctx); err != nil {
		return err
	}
	stored := security.Stored{
		ODB:     n.store,
		Sealer:  n.sealer,
		ID:      n.identity.ID(),
		Version: n.opts.Version,
		Log:     n.log,
		Sealed:  func(detail string) { n.acted("sealCredentials", odb.AuditDone, "", detail) },
	}
	if err := stored.Seal(ctx); err != nil {
		return fmt.Errorf("encrypt the plaintext credentials in the ODB: %w", err)
	}
	_ = n.adoption.Migrate(ctx) // its worker retries and logs a failure
	return nil
}

// registerCompiled makes sure that the services of this binary have definitions.
func (n *Node) registerCompiled(ctx context.Context) error {
	self := odb.Member{ID: n.identity.ID(), Name: n.cfg.Name, By: "init", MemberReport: n.report()}
	if err := member.Enrol(ctx, n.store, self); err != nil {
		return err
	}
	_ = n.announceLevel(ctx) // the roster retries and logs a failure
	return n.defineCompiled(ctx)
}

// defineCompiled creates the definitions of compiled-in services. A binary on trial waits for the
// commit, because the previous binary may lack those services.
func (n *Node) defineCompiled(ctx context.Context) error {
	if n.upgrader.OnTrial() {
		return nil
	}
	if err := n.deployer.RegisterCompiled(ctx, n.compiled(), n.cfg.Name); err != nil {
		return fmt.Errorf("register the compiled-in services: %w", err)
	}
	return nil
}

// notice says what whoever starts the node has to know; empty when all is well.
func (n *Node) notice() string {
	_, err := n.rec.Health()
	if err == nil || n.lastGood == nil || n.rec.Snapshot().Revision() == 0 {
		return ""
	}
	state := "unavailable"
	if link.IsBehind(err) {
		state = "behind"
	}
	return fmt.Sprintf("the ODB is %s; serving revision %d of %s", state,
		n.rec.Snapshot().Revision(), n.lastGood.Saved.Local().Format(time.DateTime))
}

func (n *Node) openRejoin(context.Context) error {
	n.rejoin = &rejoin.Manager{
		Node:       n.cfg.Name,
		Store:      n.store,
		Durable:    n.durable,
		Ring:       n.keyring,
		Cache:      n.cache,
		Letters:    n.letters,
		Encrypted:  func(ctx context.Context, o odb.Once) (odb.Once, error) { return n.outcomes.Encrypted(ctx, o) },
		Reconciler: n.rec,
		Audit:      n.audit,
		Nodes:      n.peers,
		Replica:    n.group.Replica,
		Announce:   n.accessSync.Changed,
		Hold:       n.holdReverted,
		Log:        n.log.With("component", "odb group"),
	}
	n.accessSync.Reload = n.rejoin.ReloadAccess
	return nil
}

// newDurable returns the store of queues, dead letters and cursors. The parts that its callbacks
// use are built later, before anything is served.
func (n *Node) newDurable() *durable.Store {
	return durable.New(durable.Config{
		ODB:      n.store,
		Ring:     n.keyring,
		Metadata: n.store,
		Leases:   n.store,
		External: func() durable.External { return n.outcomes },
		FetchKey: func(ctx context.Context, id string) { n.secretSync.Fetch(ctx, id) },
		BeforePruningRuns: func(ctx context.Context, age time.Duration) error {
			return n.workflows.RetainIDs(ctx, age, n.outcomes, n.failures)
		},
	})
}
