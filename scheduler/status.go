package scheduler

import (
	"strings"
	"time"
)

const (
	// maxClockSkew is how far the leader's clock may differ from the ODB's.
	maxClockSkew = 30 * time.Second
	// skewedLeaseDelay is how long the lease must be free before a node with a skewed clock tries to acquire
	// it.
	skewedLeaseDelay = 3 * time.Second
)

// Status is this node's view of the cluster's scheduler. The fields LastTick, Until, Waiting, Running and
// Delays are set only on the leader. All times are by the database's clock.
type Status struct {
	Leads    bool          // this node is the leader
	Leader   string        // node name; empty if there is no leader or it is unknown
	Term     int64         // of the current or last leader
	Since    time.Time     // start of the term; on other nodes, when they first saw it
	Err      error         // why the lease cannot be read, or nil
	LastTick time.Time     // last check for due firings
	Until    time.Time     // all firings up to this time are in the run table
	Waiting  int           // runs that are queued or await a retry
	Running  int           // runs assigned to nodes
	Delays   Delays        // how late recent runs started
	ClockOff time.Duration // how far this node's clock is ahead of the database's
}

// Status returns the scheduler's current status.
func (s *Scheduler) Status() Status {
	seen := s.elector.Seen()
	s.mu.Lock()
	defer s.mu.Unlock()
	status := Status{Term: seen.Term, Since: seen.Since, Err: seen.Err}
	if f := s.activeStats; f != nil {
		status.Leads, status.LastTick, status.Until = true, f.lastTick, f.processedUntil
		status.Waiting, status.Running, status.Delays = f.waiting, f.running, f.delays.percentiles()
	}
	if seen.Left > 0 {
		status.Leader, _, _ = strings.Cut(seen.Holder, " ")
	}
	status.ClockOff, _ = s.clockSkew()
	return status
}

// ODBTime returns the time by the database's clock, or false if it is not known yet.
func (s *Scheduler) ODBTime() (time.Time, bool) { return s.elector.Now() }

// clockSkew returns how far this node's clock is ahead of the database's, or false if that is
// unknown.
func (s *Scheduler) clockSkew() (time.Duration, bool) {
	dbTime, known := s.elector.Now()
	if !known {
		return 0, false
	}
	return s.cfg.Clock().Round(0).Sub(dbTime), true
}

// setLeader exposes l to Status and Cancel. l is nil when the term ends.
func (s *Scheduler) setLeader(l *leader) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.active, s.activeStats = l, nil
	if l != nil {
		s.activeStats = &l.stats
	}
}
