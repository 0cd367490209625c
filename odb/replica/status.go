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

// Standing is how a group is, as one of its replicas can tell.
type Standing struct {
	Leader   string    // its id; empty: there is none that a member in reach hears
	Since    time.Time // it leads, or there is none
	Term     uint64    // grows with each election
	Majority bool      // a majority of the voters answers, so there is a leader
	Spare    int       // so many more voters may be lost at once before changes wait
	Members  []Condition
}

// Condition is how one member is.
type Condition struct {
	Member
	Answers bool      // this replica or the leader hears it
	Heard   time.Time // the last time; zero: never since this replica was opened
	Behind  uint64    // so many entries of the log it lacks; of one that does not answer it is not known
	Newest  time.Time // when the last entry of its log was written, by the clock of who led; zero: not known
	Fullest bool      // it answers, and of all that do none has more of the log
	Stopped Stop      // why it keeps no copy now, though it answers
	Error   string    // the same in detail
}

// Stop is the kind of reason why a replica has stopped.
type Stop string

// The reasons. A replica goes on by itself when the reason has gone; after StopNewer that
// takes a newer program.
const (
	StopNone  Stop = ""
	StopDisk  Stop = "disk"          // it is full, or takes nothing for another reason
	StopNewer Stop = "newer-program" // the log has a command that only a newer one knows
	StopFault Stop = "fault"
)

// stopOf tells why a replica in a folder has stopped, with the detail.
func stopOf(folder string, err error) (Stop, string) {
	switch {
	case err == nil, errors.Is(err, errRenewed), errors.Is(err, errClosed):
		return StopNone, ""
	case errors.Is(err, errNewer):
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

// account is what a member tells of itself. Times are told as ages: clocks differ.
type account struct {
	ID      string
	Leads   bool // a majority has just confirmed it
	Leader  string
	For     time.Duration // it leads, or there is none
	Term    uint64
	Last    uint64                   // entry of its log, with its term and time
	Of      uint64                   //
	At      time.Time                //
	Silent  map[string]time.Duration // of the leader: whom it does not hear
	Group   []Member
	Stopped Stop
	Error   string
}

// heard is what a replica remembers of its group while it has stopped, or the others are
// silent.
type heard struct {
	mu    sync.Mutex
	at    map[string]time.Time
	group []Member
}

// group returns the members that the replica knows or knew last.
func (s *Store) group() []Member {
	var all []Member
	s.mu.RLock()
	if s.life != nil {
		for _, x := range servers(s.life) {
			all = append(all, Member{ID: string(x.ID), Address: s.addressOf(x), Voter: x.Suffrage == raft.Voter})
		}
	}
	s.mu.RUnlock()
	s.heard.mu.Lock()
	defer s.heard.mu.Unlock()
	if len(all) > 0 {
		s.heard.group = all
	}
	return s.heard.group
}

// account tells how this replica is. It waits at most until ctx ends for the majority.
func (s *Store) account(ctx context.Context) account {
	a := account{ID: s.cfg.ID, Group: s.group()}
	l, err := s.enter()
	if err != nil {
		a.Stopped, a.Error = stopOf(s.cfg.Folder, err)
		if len(a.Group) == 0 && a.Stopped != StopNone { // its log cannot tell who the members are
			a.Group = []Member{{ID: s.cfg.ID}}
		}
		return a
	}
	defer l.leave()
	if l.raft.State() == raft.Leader {
		_, err := s.verify(ctx, l)
		a.Leads = err == nil
		a.Silent = l.voters.silent()
	}
	leader, since := l.reign.of()
	// Raft goes on to name a lost leader while it looks for another, and the replica itself
	// when it has lost its majority.
	if a.Leads || l.raft.State() == raft.Follower && leader != s.cfg.ID {
		a.Leader = leader
	}
	if last := l.raft.LastContact(); a.Leader == "" && last.After(since) {
		since = last
	}
	a.For, a.Term, a.Last = time.Since(since), l.raft.CurrentTerm(), l.raft.LastIndex()
	a.Of, a.At = l.newest()
	return a
}

// newest returns the term of the last entry of the log, and when it was written; zero when
// only a snapshot has it.
func (l *life) newest() (term uint64, at time.Time) {
	term, _ = strconv.ParseUint(l.raft.Stats()["last_log_term"], 10, 64) //nolint:errcheck // it is a number
	var last raft.Log
	if l.journal.GetLog(l.raft.LastIndex(), &last) == nil && last.Term == term {
		at = last.AppendedAt
	}
	return term, at
}

func (s *Store) answerAccount(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), s.cfg.Pace)
	defer cancel()
	_, _ = w.Write(encode(s.account(ctx))) // who asked may have gone
}

// accountOf asks a member how it is.
func (s *Store) accountOf(ctx context.Context, address string) (a account, err error) {
	res, err := s.call(ctx, http.MethodGet, address, "/account", nil)
	if err != nil {
		return a, err
	}
	data, err := io.ReadAll(io.LimitReader(res.Body, mostAsked))
	if err = errors.Join(err, res.Body.Close()); err == nil {
		err = decode(data, &a)
	}
	return a, err
}

// Standing asks all members how they are and says how the group is, also without a
// majority and when this replica has stopped. It takes at most two paces.
func (s *Store) Standing(ctx context.Context) Standing {
	ctx, cancel := context.WithTimeout(ctx, 2*s.cfg.Pace)
	defer cancel()
	self := s.account(ctx)
	accounts := map[string]account{self.ID: self}
	var mu sync.Mutex
	var work sync.WaitGroup
	for _, m := range self.Group {
		if m.ID == self.ID {
			continue
		}
		work.Go(func() {
			a, err := s.accountOf(ctx, m.Address)
			if err != nil || a.ID != m.ID {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			accounts[m.ID] = a
		})
	}
	work.Wait()
	return s.judge(self, accounts)
}

// chief returns the account of the leader, or that of a member that hears one, or its own.
func chief(self account, accounts map[string]account) account {
	best := self
	for _, a := range accounts {
		better := cmp.Or(compareBool(a.Leads, best.Leads), compareBool(a.Leader != "", best.Leader != ""), cmp.Compare(a.Term, best.Term))
		if better > 0 {
			best = a
		}
	}
	return best
}

// more reports whether a member's log goes further than another's, as raft judges it.
func (a account) more(than account) bool {
	return cmp.Or(cmp.Compare(a.Of, than.Of), cmp.Compare(a.Last, than.Last)) > 0
}

func compareBool(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

// judge puts together what members told. The leader knows best who belongs to the group
// and who is there.
func (s *Store) judge(self account, accounts map[string]account) Standing {
	now, by := s.cfg.Clock(), chief(self, accounts)
	g := Standing{Leader: by.Leader, Majority: by.Leader != "", Term: by.Term, Since: now.Add(-by.For)}
	newest, fullest := by.Last, account{}
	for _, a := range accounts {
		if !by.Leads {
			newest = max(newest, a.Last)
		}
		if a.more(fullest) {
			fullest = a
		}
	}
	voters, there := 0, 0
	for _, m := range by.Group {
		m.Leader = m.ID == g.Leader
		a, answered := accounts[m.ID]
		silence, silent := by.Silent[m.ID]
		heardByLeader := by.Leads && by.ID != self.ID && !silent
		c := Condition{Member: m, Answers: answered || heardByLeader}
		if answered {
			c.Stopped, c.Error, c.Behind = a.Stopped, a.Error, newest-min(newest, a.Last)
			c.Newest, c.Fullest = a.At, !fullest.more(a)
		}
		c.Heard = s.heard.last(m.ID, c.Answers, silent, silence, now)
		if m.Voter {
			voters++
			if c.Answers && c.Stopped == StopNone {
				there++
			}
		}
		g.Members = append(g.Members, c)
	}
	if g.Majority {
		g.Spare = max(0, there-(voters/2+1))
	}
	slices.SortFunc(g.Members, func(a, b Condition) int { return cmp.Compare(a.ID, b.ID) })
	return g
}

// last notes that a member answers, or returns when it did so last.
func (h *heard) last(id string, answers, silent bool, silence time.Duration, now time.Time) time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	if answers {
		if h.at == nil {
			h.at = map[string]time.Time{}
		}
		h.at[id] = time.Now()
		return now
	}
	at, known := h.at[id]
	if before := time.Now().Add(-silence); silent && before.After(at) {
		at, known = before, true
	}
	if !known {
		return time.Time{}
	}
	return now.Add(-time.Since(at))
}
