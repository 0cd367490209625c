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

// obeyed is when a member may last have confirmed a leader: whoever leads next concludes
// from it how long leases can last that were renewed before.
type obeyed struct {
	mu     sync.Mutex
	term   uint64    // the latest of a leader that was heard
	last   time.Time // when that was
	before time.Time // the same for all earlier terms
}

// note is called before the leader of a term is answered.
func (o *obeyed) note(term uint64) {
	o.mu.Lock()
	defer o.mu.Unlock()
	now := time.Now()
	switch {
	case term > o.term:
		o.before = later(o.before, o.last)
		o.term, o.last = term, now
	case term == o.term:
		o.last = now
	default:
		o.before = now
	}
}

// until returns when a leader before a term may last have been confirmed.
func (o *obeyed) until(term uint64) time.Time {
	o.mu.Lock()
	defer o.mu.Unlock()
	if term == o.term {
		return o.before
	}
	return later(o.before, o.last)
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// answerObeyed says how many microseconds ago this member may last have confirmed a leader
// before a term. It has to know of the term: from then on it confirms none of those.
func (s *Store) answerObeyed(w http.ResponseWriter, r *http.Request) {
	term, err := strconv.ParseUint(r.PathValue("term"), 10, 64)
	l, lerr := s.enter()
	if lerr == nil {
		defer l.leave()
	}
	if err = errors.Join(err, lerr); err == nil && l.raft.CurrentTerm() < term {
		err = fmt.Errorf("term %d is unknown to this node", term)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	_, _ = io.WriteString(w, strconv.FormatInt(time.Since(l.obeyed.until(term)).Microseconds(), 10)) // who asked may have gone
}

// predecessors returns when a leader before a term may last have had a majority, by what a
// majority says; now if that does not answer soon. This member leads in the term.
func (s *Store) predecessors(ctx context.Context, l *life, term uint64) time.Time {
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Pace/2)
	defer cancel()
	voters := slices.DeleteFunc(servers(l), func(x raft.Server) bool { return x.Suffrage != raft.Voter })
	told := make(chan time.Time, len(voters)) // zero: one says nothing
	for _, x := range voters {
		if string(x.ID) == s.cfg.ID {
			told <- l.obeyed.until(term)
			continue
		}
		go func() {
			var at time.Time
			if ago, err := s.askObeyed(ctx, s.addressOf(x), term); err == nil {
				at = time.Now().Add(-ago)
			}
			told <- at
		}()
	}
	var latest time.Time
	missing := len(voters)/2 + 1
	for range voters {
		at := <-told // ctx bounds it
		if at.IsZero() {
			continue
		}
		latest = later(latest, at)
		if missing--; missing == 0 {
			return latest
		}
	}
	return time.Now()
}

func (s *Store) askObeyed(ctx context.Context, address string, term uint64) (time.Duration, error) {
	res, err := s.call(ctx, http.MethodGet, address, "/obeyed/"+strconv.FormatUint(term, 10), nil)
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

// confirmations knows when the voters last confirmed that this member leads.
type confirmations struct {
	mu    sync.Mutex
	term  uint64
	asked map[raft.ServerID]time.Time // when the latest question was sent that a voter said yes to
	more  chan struct{}               // closed when one comes
}

// note is called when a voter has said yes to a question of a term.
func (c *confirmations) note(id raft.ServerID, term uint64, asked time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if term > c.term || c.asked == nil {
		c.term, c.asked = term, map[raft.ServerID]time.Time{}
	}
	if term < c.term || !asked.After(c.asked[id]) {
		return
	}
	c.asked[id] = asked
	if c.more != nil {
		close(c.more)
		c.more = nil
	}
}

// since reports whether a majority has said yes in a term to what was asked after a moment,
// and returns a channel that is closed when that may have changed.
func (c *confirmations) since(moment time.Time, term uint64, self raft.ServerID, members []raft.Server) (bool, <-chan struct{}) {
	c.mu.Lock()
	defer c.mu.Unlock()
	voters, yes := 0, 0
	for _, x := range members {
		if x.Suffrage != raft.Voter {
			continue
		}
		voters++
		if x.ID == self || c.term == term && c.asked[x.ID].After(moment) {
			yes++
		}
	}
	if c.more == nil {
		c.more = make(chan struct{})
	}
	return yes > voters/2, c.more
}
