package alerts

import (
	"context"
	"strings"
	"sync"
	"time"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/wire/healthapi"
)

// reachedPath is the peer route that confirms which connections a node could use. Its request has the
// age of each unconfirmed incident about a connection.
const reachedPath = "/alerts/reached"

// connectionIncident is an incident as another node needs it. An age is independent of that node's clock.
type connectionIncident struct {
	Connection string        `json:"connection"`
	Age        time.Duration `json:"age"`
}

// reached returns the IDs of the incidents during which this node has reached the connection, and never found it down.
func (m *Manager) reached(_ context.Context, incidents map[string]connectionIncident) (map[string]bool, error) {
	up := map[string]outgoing.Health{}
	for _, c := range m.cfg.Connections() {
		if c.State == outgoing.Up && c.Breaker != "open" {
			up[c.Name] = c
		}
	}
	ids := map[string]bool{}
	for id, in := range incidents {
		start := m.now().Add(-in.Age)
		if c, ok := up[in.Connection]; ok && c.Since.Before(start) && c.LastContact.After(start) {
			ids[id] = true
		}
	}
	return ids, nil
}

// askReached sets what each node with the ODB says about the unconfirmed incidents of connections.
func (m *Manager) askReached(ctx context.Context, others []status) {
	incidents := m.unconfirmedConnections()
	if len(incidents) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, peer.Patience)
	defer cancel()
	var asked sync.WaitGroup
	for i, s := range others {
		if !s.HasODB {
			continue
		}
		asked.Go(func() {
			var ids map[string]bool
			if m.cfg.Nodes.Ask(ctx, s.node, reachedPath, incidents, &ids) == nil {
				others[i].reached = ids
			}
		})
	}
	asked.Wait()
}

func (m *Manager) unconfirmedConnections() map[string]connectionIncident {
	defer m.lock()()
	incidents := map[string]connectionIncident{}
	for id, in := range m.state.Incidents {
		if in.Unconfirmed && in.Condition == healthapi.ConditionConnectionDown {
			incidents[id] = connectionIncident{strings.TrimPrefix(in.Object, "outgoing/"), m.now().Sub(in.Since)}
		}
	}
	return incidents
}
