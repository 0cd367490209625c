package recovery

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/storage/kv"
	"signalbox.internal/odb"
)

// exporter writes the part "kv": the keys of ctx.kv as a log of the embedded Redis.
// It is nil if the cluster uses a Redis server.
type exporter func(ctx context.Context, w io.Writer) error

// stoppedKeyValues exports the replica of a stopped node.
func (j backupJob) stoppedKeyValues(ctx context.Context) exporter {
	// An unreadable configuration is no reason to omit data.
	if snap, _ := j.store.Load(ctx); snap != nil && len(odb.Each[*odb.RedisSpec](snap)) > 0 { //nolint:errcheck // see above
		return nil
	}
	return func(ctx context.Context, w io.Writer) error {
		return kv.ExportFile(ctx, redisLog(j.cfg), j.log, w)
	}
}

func redisLog(cfg config.Config) string { return filepath.Join(cfg.Dir, datadir.RedisLog) }

// restoreKeyValues stores the part "kv" as the log of the node's embedded Redis.
func (r *restorer) restoreKeyValues(content io.Reader) error {
	path := redisLog(r.settings)
	if _, err := os.Lstat(path); err == nil && !r.begun.again {
		return fmt.Errorf("%s already exists and the backup would replace it; move it away, or choose another directory with --dir", path)
	}
	r.made.file(path)
	f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, content)
	return errors.Join(err, f.Sync(), f.Close())
}
