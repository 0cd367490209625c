package witness

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/ops/rolling"
	"signalbox.internal/node/internal/platform/binstore"
	"signalbox.internal/node/internal/storage/level"
	"signalbox.internal/node/internal/storage/raftgroup"
	"signalbox.internal/odb/replica"
)

// Program is the binary that runs a witness, and the means to replace it in a cluster upgrade.
type Program struct {
	Version  string
	Binaries *binstore.Store
	Process  rolling.Process
}

// newMember returns the witness's part in cluster upgrades. A witness is healthy if it can use the
// ODB, which the member checks itself.
func (w *Witness) newMember(p Program, trust cluster.PeerConfig) *rolling.Member {
	return rolling.NewMember(rolling.MemberConfig{
		ID: w.identity.ID(), Version: p.Version, Witness: true, Binaries: p.Binaries, Process: p.Process, Store: w.store, Log: w.log,
		Active:   func() bool { return true },
		Problems: func(context.Context) map[string]string { return nil },
		Announce: func(ctx context.Context) error { return level.Announce(ctx, w.store, w.identity.ID()) },
		Fetch:    rolling.FetchFrom(func() cluster.PeerConfig { return trust }, w.views),
	})
}

// Try checks that this binary could take over the witness in a directory, and returns the migrations that it would
// apply to the replica. The witness may be running.
func Try(ctx context.Context, dir string) ([]string, error) {
	w := &Witness{dir: dir}
	if err := w.prepare(ctx); err != nil {
		return nil, err
	}
	_, steps, err := replica.Plan(ctx, raftgroup.ReplicaDir(dir, w.s.Cluster.Group))
	return steps, err
}

func readSettled(dir string) (s settled, err error) {
	text, err := os.ReadFile(filepath.Join(dir, file))
	if err == nil {
		err = json.Unmarshal(text, &s)
	}
	return s, err
}
