package replica

import (
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// openings counts how often a replica was opened. Each opening has a mark that no other
// has, so that the others tell a disk that went on from an older image of it.
type openings struct {
	Count uint64
	Marks []uint64 // of the newest ones, the last one first
}

const (
	openingsName = "openings" // of the journal's value
	keptMarks    = 64
)

// next returns the openings with one more, after at least so many.
func (o openings) next(after uint64) openings {
	var mark [8]byte
	_, _ = rand.Read(mark[:]) // it never fails
	if after > o.Count {      // others know more than this disk
		o = openings{Count: after}
	}
	marks := append([]uint64{binary.BigEndian.Uint64(mark[:])}, o.Marks...)
	return openings{Count: o.Count + 1, Marks: marks[:min(len(marks), keptMarks)]}
}

// anew returns the openings with one more, of which none that came before counts.
func (o openings) anew(after uint64) openings {
	o = o.next(after)
	o.Marks = o.Marks[:1]
	return o
}

// mark returns that of an opening, if it is among those kept.
func (o openings) mark(n uint64) (uint64, bool) {
	if n > o.Count || o.Count-n >= uint64(len(o.Marks)) {
		return 0, false
	}
	return o.Marks[o.Count-n], true
}

// introduction is what a replica tells of itself to whom it connects with.
type introduction struct {
	ID       string
	Address  string // as the group knows it; empty: it does not know yet
	Openings openings
	Term     uint64 // that it has promised to stay in or go beyond
	Last     uint64 // entry of its log
}

// known is what a replica remembers of another one.
type known struct {
	Count, Mark uint64 // of the newest opening that it has heard of
	Term, Last  uint64 // at least so far it had come
}

// verdict is what a replica says to an introduction.
type verdict struct {
	Old   bool
	Count uint64 // of the newest opening that it knows
}

// acquaintances is what a replica knows of the others. The openings are in the journal,
// so each restart of a member is written down once; the rest is in memory.
type acquaintances struct {
	journal *journal
	raft    atomic.Pointer[raft.Raft] // nil until it has begun

	mu sync.Mutex
	of map[string]known
}

func knownName(id string) []byte { return []byte("member " + id) }

// address returns that of a member, as the group knows it.
func (a *acquaintances) address(id string) string {
	r := a.raft.Load()
	if r == nil {
		return ""
	}
	for _, x := range r.GetConfiguration().Configuration().Servers { // it does not wait
		if string(x.ID) == id {
			return string(x.Address)
		}
	}
	return ""
}

// get returns what is known of a member; mu is held.
func (a *acquaintances) get(id string) known {
	k, there := a.of[id]
	if there {
		return k
	}
	if data, err := a.journal.Get(knownName(id)); err == nil && len(data) > 0 {
		_ = decode(data, &k) // what cannot be read is not known
	}
	if a.of == nil {
		a.of = map[string]known{}
	}
	a.of[id] = k
	return k
}

// judge says whether a member has forgotten what it told this one or others, and remembers
// what it is like if it has not.
func (a *acquaintances) judge(i introduction) verdict {
	a.mu.Lock()
	defer a.mu.Unlock()
	k := a.get(i.ID)
	if i.Openings.Count < k.Count {
		return verdict{Old: true, Count: k.Count}
	}
	mark, kept := i.Openings.mark(k.Count)
	if k.Count > 0 && kept && mark != k.Mark {
		return verdict{Old: true, Count: max(k.Count, i.Openings.Count)}
	}
	if i.Openings.Count == k.Count {
		return verdict{}
	}
	if behind := i.Term < k.Term || i.Last < a.lasting(k); k.Count > 0 && kept && behind {
		return verdict{Old: true, Count: i.Openings.Count}
	}
	mark, _ = i.Openings.mark(i.Openings.Count)
	k = known{Count: i.Openings.Count, Mark: mark, Term: i.Term, Last: i.Last}
	a.of[i.ID] = k
	_ = a.journal.Set(knownName(i.ID), encode(k)) // see there
	return verdict{}
}

// lasting returns up to where a member must still have what it had: nobody has put other
// entries in their place.
func (a *acquaintances) lasting(k known) uint64 {
	r := a.raft.Load()
	if r == nil || k.Last == 0 {
		return 0
	}
	var l raft.Log
	if a.journal.holds(k.Last) && a.journal.GetLog(k.Last, &l) == nil && l.Term == k.Term {
		return k.Last
	}
	return min(k.Last, r.CommitIndex())
}

// had notes how far a member has come.
func (a *acquaintances) had(id string, term, last uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	k := a.get(id)
	k.Term, k.Last = max(k.Term, term), last
	a.of[id] = k
}

// led notes how far a leader had come whose reign has ended: it had what it sent.
func (a *acquaintances) led(id string) {
	r := a.raft.Load()
	if id == "" || r == nil {
		return
	}
	var l raft.Log
	last, err := a.journal.LastIndex()
	if err == nil && a.journal.holds(last) && a.journal.GetLog(last, &l) == nil && l.Term == r.CurrentTerm() {
		a.had(id, l.Term, l.Index)
	}
}

// forgotten is why a replica stops whose disk is older than what the others heard of it.
type forgotten struct {
	by    string // the id of who says so
	at    string // its address
	count uint64 // of the newest opening that is known there
}

// Error implements error.
func (f *forgotten) Error() string {
	return fmt.Sprintf("this node's ODB replica is older than node %s last saw it, "+
		"for example because an old disk image was restored; it stays inactive until the other nodes readmit it, "+
		"which requires a quorum of them", f.by)
}

var errOldDisk = errors.New("its disk was restored from an old image")

// meet has the two ends of a new connection judge each other: who has forgotten something
// is not spoken to, and told so.
func (s *Store) meet(l *life, conn net.Conn) error {
	last, err := l.journal.LastIndex()
	if err != nil {
		return err
	}
	if all, err := l.snapshots.List(); err == nil && len(all) > 0 {
		last = max(last, all[0].Index) // installing a snapshot empties the log
	}
	term, err := l.journal.GetUint64([]byte(termName))
	if err != nil {
		return err
	}
	var they introduction
	if err := exchange(conn, introduction{ID: s.cfg.ID, Address: l.met.address(s.cfg.ID), Openings: l.openings, Term: term, Last: last}, &they); err != nil {
		return err
	}
	if leader, _ := l.reign.of(); leader == they.ID { // it went away a moment ago, or connects again
		l.met.led(leader)
	}
	mine := l.met.judge(they)
	var theirs verdict
	if err := exchange(conn, mine, &theirs); err != nil {
		return err
	}
	if theirs.Old {
		err := &forgotten{by: they.ID, at: they.Address, count: theirs.Count}
		l.brake.stop(err)
		return err
	}
	if mine.Old {
		return fmt.Errorf("%s: %w", they.ID, errOldDisk)
	}
	return l.brake.stopped()
}

// exchange sends a value and receives one; both ends do.
func exchange(conn net.Conn, mine, theirs any) error {
	data := encode(mine)
	if _, err := conn.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(data))), data...)); err != nil { //nolint:gosec // it is small
		return err
	}
	var size [2]byte
	if _, err := io.ReadFull(conn, size[:]); err != nil {
		return err
	}
	data = make([]byte, binary.BigEndian.Uint16(size[:]))
	if _, err := io.ReadFull(conn, data); err != nil {
		return err
	}
	return decode(data, theirs)
}
