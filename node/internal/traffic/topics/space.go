package topics

import (
	"context"
	"errors"

	"signalbox.internal/odb"
)

// diskShortage records the latest publication that was rejected for lack of disk space. It is cleared when a
// message of that size would fit.
type diskShortage struct {
	cause *odb.LowDisk
	bytes int64
}

// maxRecoveryProbeBytes caps the free disk space that is required before the "disk full" problem is
// cleared. Without it, one rejected message that is too large for the disk would leave the problem in place
// permanently.
const maxRecoveryProbeBytes = 512 << 10

func (m *Manager) recordDiskShortage(err error, bytes int) {
	if low, ok := errors.AsType[*odb.LowDisk](err); ok {
		const margin = 64 << 10 // so that the problem does not flap at the limit
		m.lowDisk.Store(&diskShortage{low, min(int64(bytes)+margin, maxRecoveryProbeBytes)})
	}
}

// recheckSpace clears the recorded diskShortage if the ODB has enough free space again.
func (m *Manager) recheckSpace(ctx context.Context) {
	if s := m.lowDisk.Load(); s != nil && m.cfg.Store.CheckSpace(ctx, s.bytes) == nil {
		m.lowDisk.CompareAndSwap(s, nil)
	}
}

// spaceProblems reports a current lack of disk space. The problem has no Kind, because it affects all
// channels.
func (m *Manager) spaceProblems() []odb.Problem {
	s := m.lowDisk.Load()
	if s == nil {
		return nil
	}
	return []odb.Problem{{Reason: s.cause.Error() +
		"; publishing resumes automatically when the backlog drains; see signalbox topics and signalbox storage, then restore the receiver, purge a backlog or free up space"}}
}
