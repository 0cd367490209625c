package cluster

import (
	"context"
	"encoding/binary"
	"math/bits"
	"slices"
	"strings"
	"time"

	"signalbox.internal/cluster/clock"
)

// Link is how the way to another member is, as measured from here by small
// packets there and back.
type Link struct {
	ID      string        // of the other member
	RTT     time.Duration // smoothed; 0 before the first answer
	Loss    float64       // of the last packets (at most 32), both ways: 0 to 1
	Skew    time.Duration // the other's clock minus ours, within half of RTT
	Sent    int           // packets that Loss is of
	Answer  time.Time     // last one; zero: none yet
	TCPOnly bool          // UDP does not come back: gossip goes by TCP
	Silent  bool          // none of the last packets came back
}

// silentRun is how many packets in a row are not lost by chance.
const silentRun = 6

// link is what is measured of the way to one member.
type link struct {
	rtt     time.Duration
	results uint32     // a bit a packet, the newest lowest; set: it came back
	sent    int        // of results, at most 32
	answer  time.Time  // when the last one came
	clock   clock.Vote // what the other knew of the time then
}

// now is what the other knows of the time now.
func (l *link) now() clock.Vote {
	return clock.Vote{Time: l.clock.Time.Add(time.Since(l.answer)), Grade: l.clock.Grade, Standing: l.clock.Standing}
}

// echo is a packet under way.
type echo struct {
	id string
	at time.Time
}

// urgentProbes is how many times as often the members are probed while the clock needs their votes.
const urgentProbes = 20

// measure sends a packet to each member from time to time.
func (g *Gossip) measure(ctx context.Context) error {
	interval, last := g.pace.links/urgentProbes, time.Now()
	return every(ctx, interval, func() error {
		if time.Since(last) < g.pace.links-interval/2 && !g.cfg.Clock.NeedsVotes() {
			return nil
		}
		last = time.Now()
		g.mu.Lock()
		g.expire(time.Now())
		peers, votes := g.peers(), g.votes()
		g.mu.Unlock()
		g.cfg.Clock.Hear(votes)
		for i := range peers {
			id, _, _ := splitName(peers[i].Name)
			g.mu.Lock()
			g.seq++
			seq := g.seq
			g.pending[seq] = echo{id: id, at: time.Now()}
			g.mu.Unlock()
			msg := binary.AppendUvarint([]byte{echoMessage}, seq)
			g.send(&peers[i], append(msg, g.name...))
		}
		return nil
	})
}

// expire counts the packets that had time enough to come back as lost.
func (g *Gossip) expire(now time.Time) {
	for seq, e := range g.pending {
		if now.Sub(e.at) >= g.pace.links {
			delete(g.pending, seq)
			g.linkTo(e.id).add(false)
		}
	}
	for id := range g.links {
		if g.current(id) == nil {
			delete(g.links, id)
		}
	}
}

func (g *Gossip) linkTo(id string) *link {
	l := g.links[id]
	if l == nil {
		l = &link{}
		g.links[id] = l
	}
	return l
}

func (l *link) add(came bool) {
	l.results <<= 1
	if came {
		l.results |= 1
	}
	l.sent = min(l.sent+1, 32)
}

// echoBack answers a measuring packet.
func (g *Gossip) echoBack(seq uint64, name string) {
	g.mu.Lock()
	i := g.seen[name]
	if i == nil {
		g.mu.Unlock()
		return
	}
	node := i.node
	g.mu.Unlock()
	vote := g.cfg.Clock.Vote()
	msg := binary.AppendUvarint([]byte{backMessage}, seq)
	msg = binary.AppendUvarint(msg, uint64(vote.Time.UnixMicro()))    //nolint:gosec // after 1970
	g.send(&node, append(msg, byte(vote.Grade), byte(vote.Standing))) //nolint:gosec // they are small
}

// readVote reads what a member says of the time.
func readVote(b []byte) (clock.Vote, bool) {
	us, size := binary.Uvarint(b)
	if size <= 0 || len(b) < size+2 {
		return clock.Vote{}, false
	}
	v := clock.Vote{Time: time.UnixMicro(int64(us)), Grade: clock.Running} //nolint:gosec // a wrong clock convinces nobody
	if grade := b[size]; grade <= byte(clock.Synchronized) {
		v.Grade = clock.Grade(grade)
	}
	if standing := b[size+1]; standing <= byte(clock.Stepped) {
		v.Standing = clock.Standing(standing)
	}
	return v, true
}

// votes is what the members that answer know of the time; the caller holds the lock.
func (g *Gossip) votes() []clock.Vote {
	var out []clock.Vote
	for id, l := range g.links {
		if !l.answer.IsZero() && time.Since(l.answer) < 3*g.pace.links && g.current(id).state == Up {
			out = append(out, l.now())
		}
	}
	return out
}

// cameBack takes the answer to a measuring packet.
func (g *Gossip) cameBack(seq uint64, knows clock.Vote) {
	now := time.Now()
	g.mu.Lock()
	defer g.mu.Unlock()
	e, ok := g.pending[seq]
	if !ok {
		return
	}
	delete(g.pending, seq)
	l := g.linkTo(e.id)
	rtt := now.Sub(e.at)
	if l.rtt == 0 {
		l.rtt = rtt
	} else {
		l.rtt += (rtt - l.rtt) / 4
	}
	knows.Time = knows.Time.Add(rtt / 2)
	l.answer, l.clock = now, knows
	l.add(true)
}

// Links returns the links to all members that were measured, in the order of their ids.
func (g *Gossip) Links() []Link {
	g.mu.Lock()
	defer g.mu.Unlock()
	var out []Link
	own, _ := g.cfg.Clock.Alone()
	for id, l := range g.links {
		one := Link{ID: id, RTT: l.rtt, Sent: l.sent, Answer: l.answer, Silent: l.sent >= silentRun && l.results&(1<<silentRun-1) == 0}
		if !l.answer.IsZero() {
			one.Skew = l.now().Time.Sub(own)
		}
		if l.sent > 0 {
			one.Loss = 1 - float64(bits.OnesCount32(l.results<<(32-l.sent)))/float64(l.sent)
		}
		if i := g.current(id); i != nil {
			one.TCPOnly = g.transport.byTCP(i.address)
		}
		out = append(out, one)
	}
	slices.SortFunc(out, func(a, b Link) int { return strings.Compare(a.ID, b.ID) })
	return out
}
