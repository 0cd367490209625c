package clock

import (
	"slices"
	"time"
)

// farthest is how far the latest time that somebody remembers may be from what most do.
const farthest = 365 * 24 * time.Hour

// Standing is how a host's clock compares with others of its grade.
type Standing int

// The standings. Their values are sent to other members.
const (
	Unconfirmed Standing = iota // no other host's clock has agreed with it yet
	Confirmed                   // another host's clock has agreed with it since its last step
	Stepped                     // it has jumped, and the cluster has not followed
)

// Vote is what a member knows of the time by itself.
type Vote struct {
	Time     time.Time // now
	Grade    Grade
	Standing Standing
}

// Vote returns this host's vote.
func (c *Clock) Vote() Vote {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.vote()
}

func (c *Clock) vote() Vote {
	now, grade := c.alone()
	if c.held != nil && c.standing == Confirmed { // the monotonic clock is the wrong one if the host was suspended
		return Vote{now, grade, Unconfirmed}
	}
	return Vote{now, grade, c.standing}
}

// Unchecked reports whether the node has restarted and no peer has voted on its time yet.
func (c *Clock) Unchecked() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.remembers && !c.checked
}

// Reliable reports whether the time comes from a running clock, on this host or a peer. Otherwise it may
// only continue from the last recorded time, and lag by the length of an outage.
func (c *Clock) Reliable() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	_, grade := c.alone()
	return !c.undecided && (c.vetoable || c.agreed == nil && grade > Lost)
}

// NeedsVotes reports whether a decision is pending, so that [Clock.Hear] should be called more often.
func (c *Clock) NeedsVotes() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return !c.checked || c.undecided || c.held != nil
}

// Hear takes what the other members know. Those who know the time best decide, and of them
// most: the one in the middle, so that one in 2090 takes nobody with it. Where nobody has a
// clock, all go on from the latest time that one remembers, unless that is more than a year
// from what most do. The clock leaps when it hears the same twice in a row: of those who
// start together, the first to answer need not be right.
func (c *Clock) Hear(others []Vote) {
	if c.server != nil {
		if now, known := c.server(); known {
			others = append(slices.Clone(others), Vote{now, Synchronized, Unconfirmed})
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	others = slices.DeleteFunc(slices.Clone(others), func(v Vote) bool { return !c.possible(v.Time) })
	if len(others) == 0 {
		return // nobody contradicts what was heard before
	}
	c.vetoable = slices.ContainsFunc(others, func(v Vote) bool { return v.Grade > Lost })
	if system := c.readSystem(); c.held != nil && supporters(others, system.is) > 0 && supporters(others, c.own.on(system.at)) == 0 {
		c.acceptStep(system.at)
	}
	own := c.vote()
	at, is := time.Since(c.began), decide(append([]Vote{own}, others...))
	before := c.heard.on(at)
	c.heard = anchor{at, is}
	bound := mostOff
	if own.Grade == Lost {
		bound = time.Second
	}
	c.undecided = false
	switch {
	case is.Sub(own.Time).Abs() <= bound:
		c.agreed = nil
	case is.Sub(before).Abs() > mostOff:
		c.undecided = true
	case c.agreed == nil || c.agreed.on(at).Sub(is).Abs() > time.Second:
		c.agreed = &anchor{at, is}
	}
	c.checked = c.checked || !c.undecided
	c.updateStanding(own, others, is)
	c.tell()
}

// updateStanding compares this host's vote with the decided time. The caller holds the lock.
func (c *Clock) updateStanding(own Vote, others []Vote, decided time.Time) {
	switch won := agree(own.Time, decided); {
	case c.held != nil:
	case won && own.Grade > Lost && supporters(others, own.Time) > 0:
		c.standing, c.demoted = Confirmed, false
	case won && c.standing == Stepped, !won && c.standing == Confirmed:
		c.standing = Unconfirmed
	}
}

// supporters counts the votes of trustworthy clocks that agree with a time.
func supporters(votes []Vote, t time.Time) (n int) {
	for _, v := range votes {
		if v.Grade > Lost && agree(v.Time, t) {
			n++
		}
	}
	return n
}

// withoutVetoed removes the stepped clocks that no other one agrees with, unless no vote would remain.
func withoutVetoed(votes []Vote) []Vote {
	rest := slices.DeleteFunc(slices.Clone(votes), func(v Vote) bool { return v.Standing == Stepped && supporters(votes, v.Time) == 1 })
	if len(rest) == 0 {
		return votes
	}
	return rest
}

// decide returns the time of those who know it best.
func decide(votes []Vote) time.Time {
	best := slices.MaxFunc(votes, func(a, b Vote) int { return int(a.Grade - b.Grade) }).Grade
	votes = withoutVetoed(slices.DeleteFunc(votes, func(v Vote) bool { return v.Grade < best }))
	slices.SortFunc(votes, func(a, b Vote) int { return a.Time.Compare(b.Time) })
	earlier, later := votes[(len(votes)-1)/2], votes[len(votes)/2]
	is := earlier.Time
	if best > Lost {
		if later.Standing == Confirmed && earlier.Standing != Confirmed {
			return later.Time
		}
		return is
	}
	for _, v := range slices.Backward(votes) {
		if v.Time.Sub(is) <= farthest {
			return v.Time
		}
	}
	return is
}
