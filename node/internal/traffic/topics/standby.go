package topics

import (
	"context"
	"slices"
	"time"
)

// electionGrace is how long messages may wait in a queue whose lease no node holds. After that, the channel's
// state is reported as standby.
const electionGrace = 2 * time.Second

// Standby implements [connector.Elector] using the last observed state of the lease. An idle subscription is
// never on standby: it has no lease, so any node can consume its next message. Neither is a node that holds any partition.
func (s *source) Standby() (holder string, since time.Time, standby bool) {
	keeper := s.partitions[0].currentElector()
	if keeper == nil || slices.ContainsFunc(s.partitions, func(p *partition) bool { return p.term.Load() != nil }) {
		return "", time.Time{}, false
	}
	seen := keeper.Seen()
	holder, _ = parseHolder(seen.Holder)
	if seen.Left > 0 {
		return holder, seen.Since, holder != s.m.cfg.Node
	}
	backlog, err := s.Backlog(context.Background())
	checked := !seen.Read.IsZero() || seen.Err != nil
	return "", s.m.cfg.Now().Add(-backlog.Oldest), err == nil && checked && backlog.Oldest > electionGrace
}
