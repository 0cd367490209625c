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

// openings is a replica's start counter: how often the replica has been started. Each start also gets a random
// ID, with which peers detect that the replica's disk was restored from an older image.
type openings struct {
	Count uint64
	Marks []uint64 // random IDs of the latest starts, newest first
}

const (
	// startCountKey is the log store's key for the replica's start counter.
	startCountKey = "openings"
	// maxStartIDs is how many of the latest starts retain their random ID.
	maxStartIDs = 64
)

// next returns the start counter with one more start, whose number is higher than both o.Count and
// minCount.
func (o openings) next(minCount uint64) openings {
	var id [8]byte
	_, _ = rand.Read(id[:]) // it never fails
	if minCount > o.Count { // peers know of more starts than this disk
		o = openings{Count: minCount}
	}
	ids := append([]uint64{binary.BigEndian.Uint64(id[:])}, o.Marks...)
	return openings{Count: o.Count + 1, Marks: ids[:min(len(ids), maxStartIDs)]}
}

// reset increments the start counter like [openings.next], and retains only the random ID of the new start.
func (o openings) reset(minCount uint64) openings {
	o = o.next(minCount)
	o.Marks = o.Marks[:1]
	return o
}

// startID returns the random ID that the replica generated at its nth start. The bool is false if that ID is
// not stored.
func (o openings) startID(n uint64) (uint64, bool) {
	if n > o.Count || o.Count-n >= uint64(len(o.Marks)) {
		return 0, false
	}
	return o.Marks[o.Count-n], true
}

// introduction is the handshake request, in which a replica reports its identity, start counter and log
// position to a peer.
type introduction struct {
	ID       string
	Address  string   // in the group's configuration; empty if not yet known
	Endpoint string   // see [Config.Endpoint]
	Openings openings // its start counter
	Term     uint64   // its stored term, which must never decrease
	Last     uint64   // its last log index
}

// known is what this replica last saw of a peer: its start count and log progress. A peer that later reports
// less has had its disk rolled back.
type known struct {
	Count, Mark uint64 // number and random ID of the peer's latest known start
	Term, Last  uint64 // lower bounds of the peer's term and last log index
}

// verdict is the handshake response: the result of checking a peer for a disk rollback. Old means that
// the peer's disk was restored from an old image.
type verdict struct {
	Old   bool
	Count uint64 // if Old: the peer's highest known start count
}

// peerHistory tracks peers to detect disk rollbacks. Each peer's latest start (its number and random ID)
// is stored in the log store, which costs one write per restart of a peer; its log progress is tracked
// in memory.
type peerHistory struct {
	logStore *logStore
	raft     atomic.Pointer[raft.Raft] // nil until raft has started

	mu   sync.Mutex
	byID map[string]known
}

// peerKey returns the log store's key for the record about a peer.
func peerKey(id string) []byte { return []byte("member " + id) }

// address returns a member's address in raft's configuration.
func (h *peerHistory) address(id string) string {
	r := h.raft.Load()
	if r == nil {
		return ""
	}
	for _, x := range r.GetConfiguration().Configuration().Servers { // does not block
		if string(x.ID) == id {
			return string(x.Address)
		}
	}
	return ""
}

// get returns the record about a peer, loading it from the log store if needed; mu is held.
func (h *peerHistory) get(id string) known {
	k, cached := h.byID[id]
	if cached {
		return k
	}
	if data, err := h.logStore.Get(peerKey(id)); err == nil && len(data) > 0 {
		_ = decode(data, &k) // an unreadable record counts as unknown
	}
	if h.byID == nil {
		h.byID = map[string]known{}
	}
	h.byID[id] = k
	return k
}

// checkRollback compares a peer's handshake request with this replica's record of that peer. An older state in
// the request means that the peer's disk was rolled back. Otherwise it records the peer's latest start.
func (h *peerHistory) checkRollback(peer introduction) verdict {
	h.mu.Lock()
	defer h.mu.Unlock()
	k := h.get(peer.ID)
	if peer.Openings.Count < k.Count {
		return verdict{Old: true, Count: k.Count}
	}
	id, retained := peer.Openings.startID(k.Count)
	if k.Count > 0 && retained && id != k.Mark {
		return verdict{Old: true, Count: max(k.Count, peer.Openings.Count)}
	}
	if peer.Openings.Count == k.Count {
		return verdict{}
	}
	if behind := peer.Term < k.Term || peer.Last < h.minLastIndex(k); k.Count > 0 && retained && behind {
		return verdict{Old: true, Count: peer.Openings.Count}
	}
	id, _ = peer.Openings.startID(peer.Openings.Count)
	k = known{Count: peer.Openings.Count, Mark: id, Term: peer.Term, Last: peer.Last}
	h.byID[peer.ID] = k
	_ = h.logStore.Set(peerKey(peer.ID), encode(k)) // never fails; see logStore.Set
	return verdict{}
}

// minLastIndex returns the log index that a peer must still have, given its recorded progress. No leader can
// have overwritten the entries up to that index, so a shorter log proves a disk rollback.
func (h *peerHistory) minLastIndex(peer known) uint64 {
	r := h.raft.Load()
	if r == nil || peer.Last == 0 {
		return 0
	}
	var l raft.Log
	if h.logStore.contains(peer.Last) && h.logStore.GetLog(peer.Last, &l) == nil && l.Term == peer.Term {
		return peer.Last
	}
	return min(peer.Last, r.CommitIndex())
}

// recordProgress records a peer's term and last log index.
func (h *peerHistory) recordProgress(id string, term, lastIndex uint64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	k := h.get(id)
	k.Term, k.Last = max(k.Term, term), lastIndex
	h.byID[id] = k
}

// recordLeaderProgress records that a current or former leader has at least the log entries that it
// sent to this member.
func (h *peerHistory) recordLeaderProgress(id string) {
	r := h.raft.Load()
	if id == "" || r == nil {
		return
	}
	var l raft.Log
	last, err := h.logStore.LastIndex()
	if err == nil && h.logStore.contains(last) && h.logStore.GetLog(last, &l) == nil && l.Term == r.CurrentTerm() {
		h.recordProgress(id, l.Term, l.Index)
	}
}

// rollbackError stops a replica whose disk is in an older state than a peer has already seen, as
// after a restore from a disk image.
type rollbackError struct {
	peerID      string // the peer that detected it
	peerAddress string
	startCount  uint64 // this replica's highest start count that the peer has seen
}

// Error implements error.
func (e *rollbackError) Error() string {
	return fmt.Sprintf("this node's ODB replica is older than node %s last saw it, "+
		"for example because an old disk image was restored; it stays inactive until the other nodes readmit it, "+
		"which requires a quorum of them", e.peerID)
}

var errRolledBack = errors.New("its disk was restored from an old image")

// handshake lets both ends of a new connection check each other for a disk rollback. A replica that
// was rolled back is informed and rejected.
func (s *Store) handshake(inst *instance, conn net.Conn) error {
	last, err := inst.logStore.LastIndex()
	if err != nil {
		return err
	}
	if all, err := inst.snapshots.List(); err == nil && len(all) > 0 {
		last = max(last, all[0].Index) // installing a snapshot empties the log
	}
	term, err := inst.logStore.GetUint64([]byte(termKey))
	if err != nil {
		return err
	}
	self := introduction{ID: s.cfg.ID, Address: inst.peers.address(s.cfg.ID), Openings: inst.starts, Term: term, Last: last}
	if s.cfg.Endpoint != nil {
		self.Endpoint = s.cfg.Endpoint()
	}
	var peer introduction
	if err := exchangeMessages(conn, self, &peer); err != nil {
		return err
	}
	if s.cfg.OnEndpoint != nil && peer.Endpoint != "" {
		s.cfg.OnEndpoint(peer.ID, peer.Endpoint)
	}
	if leader, _ := inst.leader.current(); leader == peer.ID { // the leader has just restarted or is reconnecting
		inst.peers.recordLeaderProgress(leader)
	}
	aboutPeer := inst.peers.checkRollback(peer)
	var aboutSelf verdict
	if err := exchangeMessages(conn, aboutPeer, &aboutSelf); err != nil {
		return err
	}
	if aboutSelf.Old {
		err := &rollbackError{peerID: peer.ID, peerAddress: peer.Address, startCount: aboutSelf.Count}
		inst.stopper.stop(err)
		return err
	}
	if aboutPeer.Old {
		return fmt.Errorf("%s: %w", peer.ID, errRolledBack)
	}
	return inst.stopper.stopped()
}

// exchangeMessages sends outgoing on a connection and decodes the peer's message into incoming. Both
// ends call it.
func exchangeMessages(conn net.Conn, outgoing, incoming any) error {
	data := encode(outgoing)
	if _, err := conn.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(data))), data...)); err != nil { // the messages are small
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
	return decode(data, incoming)
}
