package replica

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// leaderContact records when this member last had contact with a leader. Any such contact may have let that
// leader renew leases. A new leader therefore uses these times to compute the latest possible expiry of the
// leases that earlier leaders renewed.
type leaderContact struct {
	mu      sync.Mutex
	term    uint64    // the highest term of any leader that made contact
	last    time.Time // the last contact in that term
	earlier time.Time // the last contact in any earlier term
}

// record notes contact with the leader of term. It must be called before responding to that leader.
func (c *leaderContact) record(term uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	switch {
	case term > c.term:
		c.earlier = laterTime(c.earlier, c.last)
		c.term, c.last = term, now
	case term == c.term:
		c.last = now
	default:
		c.earlier = now
	}
}

// lastBefore returns the time of this member's last contact with a leader whose term is lower than the given
// term. The result is an upper bound: the actual contact may have been earlier.
func (c *leaderContact) lastBefore(term uint64) time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	if term == c.term {
		return c.earlier
	}
	return laterTime(c.earlier, c.last)
}

// laterTime returns the later of two times.
func laterTime(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// handleLeaderContact serves a new leader's query for [leaderContact.lastBefore], and responds with the
// microseconds since that time. It fails until this member has reached the requested term, because before that
// the member could still have further contact with an earlier leader.
func (s *Store) handleLeaderContact(w http.ResponseWriter, r *http.Request) {
	term, err := strconv.ParseUint(r.PathValue("term"), 10, 64)
	inst, lerr := s.acquire()
	if lerr == nil {
		defer inst.release()
	}
	if err = errors.Join(err, lerr); err == nil && inst.raft.CurrentTerm() < term {
		err = fmt.Errorf("term %d is unknown to this node", term)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	_, _ = io.WriteString(w, strconv.FormatInt(time.Since(inst.leaderContact.lastBefore(term)).Microseconds(), 10)) // the caller may have disconnected
}

// previousLeadershipEnd returns an upper bound for the time at which the leaders of earlier terms lost their
// quorum. It asks a quorum of the voters for their last contact with such a leader, and returns the current
// time if too few respond promptly. This member must be the leader of term.
func (s *Store) previousLeadershipEnd(ctx context.Context, inst *instance, term uint64) time.Time {
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Pace/2)
	defer cancel()
	voters := slices.DeleteFunc(raftServers(inst), func(x raft.Server) bool { return x.Suffrage != raft.Voter })
	times := make(chan time.Time, len(voters)) // zero if a voter did not respond
	for _, x := range voters {
		if string(x.ID) == s.cfg.ID {
			times <- inst.leaderContact.lastBefore(term)
			continue
		}
		go func() {
			var at time.Time
			if ago, err := s.fetchLeaderContact(ctx, s.addressOf(x), term); err == nil {
				at = time.Now().Add(-ago)
			}
			times <- at
		}()
	}
	var latest time.Time
	missing := len(voters)/2 + 1
	for range voters {
		at := <-times // bounded by ctx
		if at.IsZero() {
			continue
		}
		latest = laterTime(latest, at)
		if missing--; missing == 0 {
			return latest
		}
	}
	return time.Now()
}

// fetchLeaderContact asks a member for the time since its last contact with a leader whose term is lower than
// the given term.
func (s *Store) fetchLeaderContact(ctx context.Context, address string, term uint64) (time.Duration, error) {
	res, err := s.callPeer(ctx, http.MethodGet, address, "/obeyed/"+strconv.FormatUint(term, 10), nil)
	if err != nil {
		return 0, err
	}
	defer res.Body.Close()
	text, err := io.ReadAll(io.LimitReader(res.Body, 30))
	if err != nil {
		return 0, err
	}
	us, err := strconv.ParseInt(string(text), 10, 64)
	if err == nil && us < 0 {
		err = fmt.Errorf("invalid elapsed time: %d µs", us)
	}
	return time.Duration(us) * time.Microsecond, err
}

// leadershipAcks records when each voter last confirmed this member's leadership by acknowledging a
// request.
type leadershipAcks struct {
	mu      sync.Mutex
	term    uint64
	sent    map[raft.ServerID]time.Time // when each voter's latest acknowledged request was sent
	changed chan struct{}               // closed on the next confirmation
}

// record notes that a voter acknowledged a request sent at the given time in a term.
func (a *leadershipAcks) record(id raft.ServerID, term uint64, sentAt time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if term > a.term || a.sent == nil {
		a.term, a.sent = term, map[raft.ServerID]time.Time{}
	}
	if term < a.term || !sentAt.After(a.sent[id]) {
		return
	}
	a.sent[id] = sentAt
	if a.changed != nil {
		close(a.changed)
		a.changed = nil
	}
}

// quorumSince reports whether a quorum has acknowledged requests that were sent in term and later than
// since. changed is closed when the result may have changed.
func (a *leadershipAcks) quorumSince(since time.Time, term uint64, self raft.ServerID, members []raft.Server) (confirmed bool, changed <-chan struct{}) {
	a.mu.Lock()
	defer a.mu.Unlock()
	voters, yes := 0, 0
	for _, x := range members {
		if x.Suffrage != raft.Voter {
			continue
		}
		voters++
		if x.ID == self || a.term == term && a.sent[x.ID].After(since) {
			yes++
		}
	}
	if a.changed == nil {
		a.changed = make(chan struct{})
	}
	return yes > voters/2, a.changed
}
