package recovery

import (
	"context"
	"io"

	"signalbox.internal/node/internal/ops/backup"
	"signalbox.internal/odb"
)

// Write implements autobackup.Archiver.
func (n Running) Write(ctx context.Context, passphrase, by string, w io.Writer) (backup.Summary, error) {
	job := n.prepare(ctx, passphrase, by)
	job.unrecorded = true
	return job.write(ctx, w)
}

// Verify implements autobackup.Archiver.
func (Running) Verify(ctx context.Context, passphrase string, r io.Reader) ([]odb.Package, error) {
	_, missing, err := Verify(ctx, r, passphrase)
	return missing, err
}

// Record implements autobackup.Archiver.
func (n Running) Record(ctx context.Context, sum backup.Summary, bytes int64) error {
	return setLastBackup(ctx, n.Store, sum, bytes)
}
