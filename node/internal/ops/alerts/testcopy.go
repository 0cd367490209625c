package alerts

import (
	"cmp"
	"context"

	"signalbox.internal/node/internal/ops/alerts/wording"
	"signalbox.internal/node/internal/ops/testcopy"
	"signalbox.internal/odb"
)

// readTestCopy reads whether the cluster is a test copy, until that has succeeded once.
func (m *Manager) readTestCopy(ctx context.Context) {
	var isKnown bool
	if m.update(func() { isKnown = m.restored != nil }); isKnown || m.cfg.ODBDown() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, markTimeout)
	defer cancel()
	if record, err := testcopy.Read(ctx, m.cfg.ODB); err == nil {
		m.update(func() { m.restored = &record })
	}
}

// testCopy returns the record of the last restore. The state repeats it for a node that starts without the ODB.
// The caller holds the lock.
func (m *Manager) testCopy() testcopy.Record {
	if m.restored != nil {
		return *m.restored
	}
	return m.state.TestCopy
}

// unlessInherited returns a setting, unless a test copy has it from its original.
func unlessInherited(value, original string) string {
	if value == original {
		return ""
	}
	return value
}

// clusterName returns what notifications call the cluster. The caller holds the lock.
func (m *Manager) clusterName(language wording.Language) string {
	record := m.testCopy()
	name := cmp.Or(record.AlertName, m.cfg.Cluster)
	if record.IsCopy() {
		name = language.Text("copy", "name", name)
	}
	return cmp.Or(unlessInherited(odb.MonitoringOf(m.cfg.Snapshot()).AlertName, record.AlertName), name)
}

// publicID returns the ID of an incident in notifications. That of the original's incident would let a test copy close
// it at the receiver. The caller holds the lock.
func (m *Manager) publicID(in *incident) string {
	if in.Fired.UnixMilli() < m.testCopy().RestoredAt {
		return in.ID + "-copy"
	}
	return in.ID
}
