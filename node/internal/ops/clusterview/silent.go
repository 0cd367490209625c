package clusterview

import (
	"errors"
	"sync"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/odb/syserr"
)

// silences remembers since when nodes that gossip reports as up have not responded.
type silences struct {
	mu    sync.Mutex
	since map[string]time.Time // by node id
}

// correct overrides gossip with the result of a direct request. Gossip can take half a minute to
// notice a failure when few nodes are left to confirm it.
func (s *silences) correct(v member.View, err error) member.View {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, responded := errors.AsType[*peer.Refusal](err); err == nil || responded || v.State != cluster.Up {
		delete(s.since, v.ID)
		return v
	}
	if s.since == nil {
		s.since = map[string]time.Time{}
	}
	if !s.since[v.ID].After(v.Since) { // also after a restart that no request observed
		s.since[v.ID] = time.Now()
	}
	v.State, v.Since, v.Why = cluster.Unknown, s.since[v.ID], "it does not respond on its control port: "+err.Error()
	if syserr.Is(err, syserr.ConnectionRefused) {
		v.State, v.Why = cluster.Down, "nothing is listening at its address"
	}
	return v
}
