package rolling

import (
	"context"
	"errors"
	"time"

	"signalbox.internal/node/internal/platform/binstore"
	"signalbox.internal/odb"
)

// followMigration switches to the binary of the latest attempt if another node has migrated the
// shared ODB. This binary can no longer read its instructions, but nodes migrate only after the
// commit. After a failure, it waits for the attempt's timeout, because a switch interrupts the node.
func (m *Member) followMigration(ctx context.Context, odbErr error) error {
	a := m.state.Attempt
	_, migrated := errors.AsType[*odb.SchemaTooNew](odbErr)
	stranded := migrated && !m.switching && !m.runsAttempt()
	due := time.Since(m.followedAt) > time.Duration(a.TimeoutSeconds)*time.Second
	if !stranded || !due {
		return nil
	}
	// A binary that was abandoned before the commit was rejected, so another release has migrated.
	if retry := a.Phase == binstore.Abandoned && m.cfg.Binaries.WasFinal(a); a.Phase != binstore.Tested && !retry {
		return nil
	}
	m.followedAt = time.Now()
	if _, err := m.inspect(ctx, a.To.SHA256); err != nil {
		m.cfg.Log.WarnContext(ctx, "ODB was migrated, but the stored binary cannot take over", "version", a.To.Version, "error", err)
		return nil
	}
	a.Phase, a.Error, a.Returns = binstore.Final, "", 0
	return m.start(ctx, a)
}
