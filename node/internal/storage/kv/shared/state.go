package shared

import (
	"fmt"
	"strings"

	"signalbox.internal/node/internal/storage/kv/remote"
	"signalbox.internal/odb"
)

// State returns the name of the primary and its health as seen from this node.
func (s *Shared) State() (node string, h remote.Health) {
	s.mu.RLock()
	isPrimary, since := s.isPrimary, s.since
	s.mu.RUnlock()
	if isPrimary {
		return s.cfg.Node, remote.Health{Since: since}
	}
	if to := s.client.Load(); to != nil {
		return to.name, to.Health()
	}
	return "", remote.Health{Since: since, Err: s.noPrimaryError()}
}

// noPrimaryError returns the error for calls made while no node is the primary.
func (s *Shared) noPrimaryError() error {
	if missing := s.awaitedNodes(); missing != "" {
		return fmt.Errorf("%w: waiting for a node with its latest data: %s", remote.ErrUnavailable, missing)
	}
	return fmt.Errorf("%w: no node is serving the data", remote.ErrUnavailable)
}

// awaitedNodes returns the comma-separated names of the unreachable nodes that block the election
// of a primary, or "" if no election is blocked.
func (s *Shared) awaitedNodes() string {
	missing := s.awaited.Load()
	if missing == nil || s.elector.Seen().Left > 0 || s.IsPrimary() {
		return ""
	}
	return strings.Join(*missing, ", ")
}

// Problems returns a problem, with advice for the operator, if unreachable nodes block the election
// of a primary.
func (s *Shared) Problems() []odb.Problem {
	missing := s.awaitedNodes()
	if missing == "" {
		return nil
	}
	return []odb.Problem{{Kind: "redis", Name: "embedded", Reason: "unavailable: the nodes with its latest data are unreachable (" + missing + "); start them. " +
		"If they are permanently lost, remove each with signalbox nodes remove NAME or replace it with signalbox join --replace NAME: " +
		"the newest remaining replica then takes over, and the writes that it lacks are lost"}}
}
