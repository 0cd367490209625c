package health

import (
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/healthapi"
)

// odbDamaged reports whether this node has met corrupt pages in the ODB.
func (m *Monitor) odbDamaged() bool {
	store, ok := m.cfg.Store.(interface{ Damaged() bool })
	return ok && store.Damaged()
}

// observeDamage reports an ODB that is in use despite corrupt pages.
func (e *evaluation) observeDamage() {
	for _, n := range e.nodes {
		if n.Damaged {
			o := observe(healthapi.ConditionODB, kindCluster, e.cluster, "The ODB file is damaged.")
			o.Detail = "some data is unreadable, and backups can fail; check the disk, stop the node and run signalbox odb salvage"
			o.Cause = base.NewCause(base.CauseODBDamaged)
			e.add(o)
		}
	}
}
