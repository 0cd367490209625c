package replica

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	"github.com/ncruces/go-sqlite3"

	"signalbox.internal/odb/sqldb/volume"
)

// Standing is the status of a Raft group as seen by one of its replicas.
type Standing struct {
	Leader   string    // the leader's ID; empty if no reachable member has a leader
	Since    time.Time // when the leader was elected or lost
	Term     uint64    // increases with each election
	Majority bool      // a quorum responds, so there is a leader
	Spare    int       // how many more voters can fail at once without blocking writes
	Members  []Condition
}

// Condition is the status of one member of a Raft group.
type Condition struct {
	Member
	Answers bool      // it responds to this replica or to the leader
	Heard   time.Time // the last contact; zero if none since this replica was opened
	Behind  uint64    // the number of log entries that it lacks; unknown if it does not respond
	Newest  time.Time // when its last log entry was written, by the leader's clock; zero if unknown
	Fullest bool      // it has the most up-to-date log of the members that respond
	Stopped Stop      // why its replica has stopped; set only if the member responds
	Error   string    // the details of Stopped
}

// Stop classifies why a replica has stopped.
type Stop string

// The reasons for which a replica stops. It resumes automatically once the cause is resolved;
// StopNewer requires an upgrade.
const (
	StopNone  Stop = ""
	StopDisk  Stop = "disk"          // the disk is full or otherwise not writable
	StopNewer Stop = "newer-program" // the log has a command from a newer release
	StopFault Stop = "fault"         // any other error
)

// stopReason classifies err, the error that stopped a replica, and returns the class and a description. It
// inspects the replica's folder to recognize disk problems.
func stopReason(folder string, err error) (Stop, string) {
	switch {
	case err == nil, errors.Is(err, errRestarting), errors.Is(err, errClosed):
		return StopNone, ""
	case errors.Is(err, errNewerFormat):
		return StopNewer, err.Error()
	}
	if why := volume.Why(folder, err); why != "" {
		return StopDisk, why
	}
	if errors.Is(err, sqlite3.FULL) {
		return StopDisk, err.Error()
	}
	return StopFault, err.Error()
}

// account is the status report that a member gives about itself (not a user account). It uses
// durations instead of times where it can, because the members' clocks differ.
type account struct {
	ID      string
	Leads   bool // a quorum has just confirmed its leadership
	Leader  string
	For     time.Duration // time since the leader was elected or lost
	Term    uint64
	Last    uint64                   // index of its last log entry
	Of      uint64                   // term of that entry
	At      time.Time                // time of that entry
	Silent  map[string]time.Duration // on the leader: the downtime of each unreachable member
	Group   []Member
	Stopped Stop
	Error   string
}

// contactCache retains the membership and the last contact times while the replica is stopped or
// its peers are unreachable.
type contactCache struct {
	mu       sync.Mutex
	byMember map[string]time.Time
	members  []Member
}

// lastKnownMembers returns the current membership, or the cached one if the replica has stopped.
func (s *Store) lastKnownMembers() []Member {
	var all []Member
	s.mu.RLock()
	if s.inst != nil {
		for _, x := range raftServers(s.inst) {
			all = append(all, Member{ID: string(x.ID), Address: s.addressOf(x), Voter: x.Suffrage == raft.Voter})
		}
	}
	s.mu.RUnlock()
	s.contacts.mu.Lock()
	defer s.contacts.mu.Unlock()
	if len(all) > 0 {
		s.contacts.members = all
	}
	return s.contacts.members
}

// localStatus returns the status report ([account]) that this replica gives about itself. On the leader, it
// first waits until a quorum confirms the leadership or ctx is done.
func (s *Store) localStatus(ctx context.Context) account {
	a := account{ID: s.cfg.ID, Group: s.lastKnownMembers()}
	inst, err := s.acquire()
	if err != nil {
		a.Stopped, a.Error = stopReason(s.cfg.Folder, err)
		if len(a.Group) == 0 && a.Stopped != StopNone { // the membership cannot be read from its log
			a.Group = []Member{{ID: s.cfg.ID}}
		}
		return a
	}
	defer inst.release()
	if inst.raft.State() == raft.Leader {
		_, err := s.leaderReadIndex(ctx, inst)
		a.Leads = err == nil
		a.Silent = inst.heartbeats.unreachable()
	}
	leader, since := inst.leader.current()
	// Raft still names a lost leader during an election, and names this replica after it has lost
	// its quorum.
	if a.Leads || inst.raft.State() == raft.Follower && leader != s.cfg.ID {
		a.Leader = leader
	}
	if last := inst.raft.LastContact(); a.Leader == "" && last.After(since) {
		since = last
	}
	a.For, a.Term, a.Last = time.Since(since), inst.raft.CurrentTerm(), inst.raft.LastIndex()
	a.Of, a.At = inst.lastEntry()
	return a
}

// lastEntry returns the term and time of the last log entry. The time is zero if the entry is only
// in a snapshot.
func (inst *instance) lastEntry() (term uint64, at time.Time) {
	term, _ = strconv.ParseUint(inst.raft.Stats()["last_log_term"], 10, 64) //nolint:errcheck // always a number
	var last raft.Log
	if inst.logStore.GetLog(inst.raft.LastIndex(), &last) == nil && last.Term == term {
		at = last.AppendedAt
	}
	return term, at
}

// handleStatus responds with this member's status.
func (s *Store) handleStatus(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), s.cfg.Pace)
	defer cancel()
	_, _ = w.Write(encode(s.localStatus(ctx))) // the caller may have disconnected
}

// fetchStatus requests a member's status.
func (s *Store) fetchStatus(ctx context.Context, address string) (a account, err error) {
	res, err := s.callPeer(ctx, http.MethodGet, address, "/account", nil)
	if err != nil {
		return a, err
	}
	data, err := io.ReadAll(io.LimitReader(res.Body, maxRequestBytes))
	if err = errors.Join(err, res.Body.Close()); err == nil {
		err = decode(data, &a)
	}
	return a, err
}

// Standing returns the Raft group's status, for which it queries all members. It works without a quorum
// and on a stopped replica, and returns within two base intervals ([Config.Pace], 1 s by default).
func (s *Store) Standing(ctx context.Context) Standing {
	ctx, cancel := context.WithTimeout(ctx, 2*s.cfg.Pace)
	defer cancel()
	reports := map[string]account{}
	var mu sync.Mutex
	var work sync.WaitGroup
	for _, m := range s.lastKnownMembers() {
		if m.ID == s.cfg.ID {
			continue
		}
		work.Go(func() {
			a, err := s.fetchStatus(ctx, m.Address)
			if err != nil || a.ID != m.ID {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			reports[m.ID] = a
		})
	}
	self := s.localStatus(ctx) // concurrently, because a leader that cannot commit uses the whole timeout
	work.Wait()
	reports[self.ID] = self
	return s.mergeStatus(self, reports)
}

// bestStatusReport selects the most reliable of the members' status reports. It prefers the leader's report,
// then a report that names a leader, then the report with the highest term. On a tie it prefers self, this
// member's own report.
func bestStatusReport(self account, reports map[string]account) account {
	best := self
	for _, a := range reports {
		better := cmp.Or(compareBool(a.Leads, best.Leads), compareBool(a.Leader != "", best.Leader != ""), cmp.Compare(a.Term, best.Term))
		if better > 0 {
			best = a
		}
	}
	return best
}

// hasNewerLog reports whether a's log is more up to date than other's, by raft's rule: last term, then
// last index.
func (a account) hasNewerLog(other account) bool {
	return cmp.Or(cmp.Compare(a.Of, other.Of), cmp.Compare(a.Last, other.Last)) > 0
}

// compareBool is [cmp.Compare] for booleans, with false before true.
func compareBool(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

// mergeStatus combines the members' status reports into the group's status. For membership and
// reachability it prefers the leader's report.
func (s *Store) mergeStatus(self account, reports map[string]account) Standing {
	now, best := s.cfg.Clock(), bestStatusReport(self, reports)
	g := Standing{Leader: best.Leader, Majority: best.Leader != "", Term: best.Term, Since: now.Add(-best.For)}
	newest, fullest := best.Last, account{}
	for _, a := range reports {
		if !best.Leads {
			newest = max(newest, a.Last)
		}
		if a.hasNewerLog(fullest) {
			fullest = a
		}
	}
	voters, reachable := 0, 0
	for _, m := range best.Group {
		m.Leader = m.ID == g.Leader
		a, answered := reports[m.ID]
		silence, silent := best.Silent[m.ID]
		heardByLeader := best.Leads && best.ID != self.ID && !silent
		c := Condition{Member: m, Answers: answered || heardByLeader}
		if answered {
			c.Stopped, c.Error, c.Behind = a.Stopped, a.Error, newest-min(newest, a.Last)
			c.Newest, c.Fullest = a.At, !fullest.hasNewerLog(a)
		}
		c.Heard = s.contacts.updateLastContact(m.ID, c.Answers, silent, silence, now)
		if m.Voter {
			voters++
			if c.Answers && c.Stopped == StopNone {
				reachable++
			}
		}
		g.Members = append(g.Members, c)
	}
	if g.Majority {
		g.Spare = max(0, reachable-(voters/2+1))
	}
	slices.SortFunc(g.Members, func(a, b Condition) int { return cmp.Compare(a.ID, b.ID) })
	return g
}

// updateLastContact returns the time of the last contact with a member, or zero if there was none. If the
// member responds, that time is now, and it is recorded. unreachable means that the member fails the leader's
// heartbeats, and has done so for the duration unreachableFor.
func (c *contactCache) updateLastContact(id string, responds, unreachable bool, unreachableFor time.Duration, now time.Time) time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	if responds {
		if c.byMember == nil {
			c.byMember = map[string]time.Time{}
		}
		c.byMember[id] = time.Now()
		return now
	}
	at, known := c.byMember[id]
	if before := time.Now().Add(-unreachableFor); unreachable && before.After(at) {
		at, known = before, true
	}
	if !known {
		return time.Time{}
	}
	return now.Add(-time.Since(at))
}
