package pause

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/internal/storage/durable"
	"signalbox.internal/node/internal/storage/lastgood"
	"signalbox.internal/odb"
)

// Stopped is the ODB of a node that is not running.
type Stopped struct {
	Dir     string // the data directory, which has the key ring
	Cluster string // its name
	ODB     Database

	Remembering Remembering // for [Stopped.HoldRestored]; nil means that no source remembers keys
}

// Database is an ODB that no node uses.
type Database = interface {
	odb.Store
	odb.Durable
}

// Remembering returns the IDs of the channels and jobs that would repeat an effect, because their integration
// remembers older keys than its targets have received.
type Remembering func(ctx context.Context, store odb.Store, snap *odb.Snapshot) map[string]bool

func (s Stopped) open() (Store, *security.Keyring, error) {
	ring, err := security.OpenKeyring(filepath.Join(s.Dir, datadir.SecretKeys))
	return Store{Cursors: durable.New(durable.Config{ODB: durable.FixedODB{Store: s.ODB}, Ring: ring}), Leases: s.ODB}, ring, err
}

// Read is like [Store.Read].
func (s Stopped) Read(ctx context.Context) (*odb.Pause, error) {
	store, _, err := s.open()
	if err != nil {
		return nil, err
	}
	return store.Read(ctx)
}

// Pause makes the cluster start paused, and replaces any earlier pause. reason completes the
// sentence "The cluster is paused because …". startTunnels resumes the existing tunnels.
func (s Stopped) Pause(ctx context.Context, reason string, startTunnels bool) error {
	p := &odb.Pause{Reason: reason, Since: time.Now().UTC(), Resumed: map[string]time.Time{}}
	if startTunnels {
		snap, err := s.ODB.Load(ctx)
		if snap == nil {
			return fmt.Errorf("pause the cluster: %w", err)
		}
		for _, d := range snap.List("tunnel") {
			p.Resumed[d.ID] = p.Since
		}
	}
	store, ring, err := s.open()
	if err == nil {
		err = smallstate.WithLock(ctx, store.lock(), func(fence odb.Lease) error { return pauseRecord.Save(ctx, store.Cursors, fence, p) })
	}
	if err == nil {
		err = s.pauseLastGood(ring, p)
	}
	if err != nil {
		return fmt.Errorf("pause the cluster: %w", err)
	}
	return nil
}

// pauseLastGood covers a first start during which the ODB is unavailable or behind.
func (s Stopped) pauseLastGood(ring *security.Keyring, p *odb.Pause) error {
	file, err := lastgood.NewFile(lastgood.Config{Path: filepath.Join(s.Dir, datadir.LastGood), Box: ring, Cluster: s.Cluster})
	if err != nil {
		return err
	}
	state, err := file.Read()
	if err != nil {
		return datadir.Remove(s.Dir, datadir.LastGood) // it must not become readable later
	}
	state.Pause = p
	return file.Write(state)
}
