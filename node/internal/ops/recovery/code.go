package recovery

import (
	"context"
	"io"
	"log/slog"
	"path/filepath"

	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/ops/backup"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// Verify reads a backup to its end, which checks every byte of it, and returns what is
// in it and the code that its services need and that is not.
func Verify(ctx context.Context, src io.Reader, passphrase string) (backup.Summary, []odb.Package, error) {
	var lost []odb.Package
	var omitted omissions
	sum, err := backup.Read(ctx, src, passphrase, func(name string, content io.Reader) (err error) {
		switch name {
		case partODB:
			lost, err = sqldb.MissingCode(content)
		case partDatabases:
			_, omitted, err = listDatabases(content)
		}
		return err
	})
	sum.OmittedDatabases = omitted.String()
	return sum, lost, err
}

// putBackStopped gives the ODB of a node that is stopped the code that it lacks
// and the node's folder has. What the backup lacks then, who reads it finds.
func putBackStopped(ctx context.Context, cfg config.Config, store odb.Store, log *slog.Logger) {
	snap, err := store.Load(ctx)
	if snap != nil {
		_, err = deploy.NewCache(filepath.Join(cfg.Dir, datadir.Packages), store, log).PutBack(ctx, snap, "node "+cfg.Name)
	}
	if err != nil {
		log.WarnContext(ctx, "cannot restore missing packages to the ODB", "error", err)
	}
}
