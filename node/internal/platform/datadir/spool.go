package datadir

import (
	"path/filepath"

	"signalbox.internal/node/service"
	"signalbox.internal/odb/sqldb/volume"
)

// NewSpool returns the spool of the node in dir. It leaves 256 MiB of the disk, or 5% of a small
// one, for the ODB and the logs.
func NewSpool(dir string, limit int64) *service.Spool {
	dir = filepath.Join(dir, Spool)
	spool := service.NewSpool(dir, limit)
	spool.DiskLow = func() bool {
		v, err := volume.Of(dir)
		return err == nil && v.Free < min(256<<20, v.Size/20)
	}
	return spool
}
