package embedded

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"time"
)

// The primary sends a heartbeat every heartbeatInterval, and the follower acknowledges it.
const (
	heartbeatInterval = time.Second
	peerTimeout       = 5 * heartbeatInterval // a peer that is silent for this long is disconnected
)

// seqNotPersisted is the sequence number that a follower acknowledges while its replica is not on disk.
const seqNotPersisted = -1

// follower is the primary's state for one connected replica.
type follower struct {
	node        string
	memoryLimit int64 // its memory limit in bytes; 0 means unlimited
	buffer      *frameBuffer
	acked       int64     // the last write that it acknowledged, or [seqNotPersisted]
	promisedAt  time.Time // when it last promised not to take over
}

// Replica describes a node that requests replication.
type Replica struct {
	Node   string
	Memory int64 // its memory limit in bytes; 0 means unlimited
	Conn   net.Conn
}

// Replicate sends a snapshot and then every write to a replica, until ctx ends, the replica falls
// too far behind or the connection fails. The other node calls [Data.Follow].
func (d *Data) Replicate(ctx context.Context, replica Replica) error {
	to, buf := replica.Conn, newFrameBuffer(d.bufferLimit())
	f := &follower{node: replica.Node, memoryLimit: replica.Memory, buffer: buf, acked: seqNotPersisted}
	shards := d.currentShards()
	defer func() {
		for _, s := range shards {
			s.unsubscribe(buf)
		}
		d.updateFollowers(func(all []*follower) []*follower {
			return slices.DeleteFunc(all, func(o *follower) bool { return o == f })
		})
	}()
	for _, s := range shards {
		s.subscribe(buf, d.now, d.Position())
		if err := buf.send(to); err != nil {
			return err
		}
	}
	d.updateFollowers(func(all []*follower) []*follower { return append(all, f) })
	ackErr := make(chan error, 1)
	go func() { ackErr <- d.readAcks(to, f) }()
	tick := time.NewTicker(heartbeatInterval)
	defer tick.Stop()
	for {
		d.appendHeartbeat(buf, d.wantsPromises.Load())
		if err := buf.send(to); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case err := <-ackErr:
			return err
		case <-buf.ready:
		case <-tick.C:
		}
	}
}

// send writes the buffered frames to a connection.
func (b *frameBuffer) send(conn net.Conn) error {
	select {
	case <-b.ready: // a frame added after take signals again
	default:
	}
	frames, complete := b.take()
	if !complete {
		return errors.New("the replica cannot keep up with the writes")
	}
	if err := conn.SetWriteDeadline(time.Now().Add(peerTimeout)); err != nil {
		return err
	}
	_, err := conn.Write(frames)
	return err
}

// ackSize is the length in bytes of a follower's acknowledgement: the term, the sequence number,
// and a flag for its promise not to take over.
const ackSize = 17

// readAcks records a follower's acknowledgements until its connection fails.
func (d *Data) readAcks(conn net.Conn, f *follower) error {
	var b [ackSize]byte
	for {
		if err := conn.SetReadDeadline(time.Now().Add(peerTimeout)); err != nil {
			return err
		}
		if _, err := io.ReadFull(conn, b[:]); err != nil {
			return err
		}
		acked := int64(binary.LittleEndian.Uint64(b[8:]))
		d.updateFollowers(func(all []*follower) []*follower {
			f.acked = acked
			if acked != seqNotPersisted && slices.Contains(all, f) {
				d.acknowledged[f.node] = max(acked, d.acknowledged[f.node])
			}
			if b[16] == 1 {
				f.promisedAt = time.Now()
			}
			return all
		})
	}
}

// RequestPromises sets whether heartbeats ask the followers to promise not to take over from this
// node. See [Data.PromisingFollowers].
func (d *Data) RequestPromises(on bool) {
	if d.wantsPromises.Swap(on) == on {
		return
	}
	d.followersMu.Lock()
	defer d.followersMu.Unlock()
	for _, f := range d.followers {
		f.buffer.wake()
	}
}

// PromisingFollowers returns the set of connected followers whose promise not to take over from this
// node is younger than maxAge.
func (d *Data) PromisingFollowers(maxAge time.Duration) map[string]bool {
	d.followersMu.Lock()
	defer d.followersMu.Unlock()
	nodes := map[string]bool{}
	for _, f := range d.followers {
		if time.Since(f.promisedAt) < maxAge {
			nodes[f.node] = true
		}
	}
	return nodes
}

// updateFollowers applies change to the follower list, recomputes the memory limit and wakes the callers
// of [Data.waitUntil].
func (d *Data) updateFollowers(change func([]*follower) []*follower) {
	d.followersMu.Lock()
	defer d.followersMu.Unlock()
	d.followers = change(d.followers)
	least := d.cfg.Memory
	for _, f := range d.followers {
		if f.memoryLimit > 0 && (least == 0 || f.memoryLimit < least) {
			least = f.memoryLimit
		}
	}
	d.memoryLimit.Store(least)
	close(d.followersChanged)
	d.followersChanged = make(chan struct{})
}

// ErrTooLarge means that the primary's data does not fit within this node's memory limit.
var ErrTooLarge = errors.New("this node has too little memory for a replica")

// Follow applies the snapshot and the writes that another node sends with [Data.Replicate], until
// the connection fails. The existing data stays in use until the snapshot is complete. reader must read
// from conn; it may be buffered.
//
// Follow calls onSync whenever this replica has caught up; promiseRequested is true if the primary asks
// this node not to take over. Follow acknowledges writes only while the snapshot is on disk and the disk
// accepts changes.
func (d *Data) Follow(conn net.Conn, reader io.Reader, onSync func(promiseRequested bool)) error {
	shards, err := newShards()
	if err != nil {
		return err
	}
	complete := false
	for {
		if err := conn.SetReadDeadline(time.Now().Add(peerTimeout)); err != nil {
			return fmt.Errorf("replicate: %w", err)
		}
		r, _, err := readFrame(reader)
		if err != nil {
			return fmt.Errorf("replicate: %w", err)
		}
		if len(r.commands) > 0 {
			d.shardFor(shards, r.commands[0][1]).apply(r)
			if d.cfg.Memory > 0 && totalSize(shards).Bytes > 2*d.cfg.Memory {
				return ErrTooLarge
			}
			if complete {
				d.setPosition(r.Position)
				d.trackWrite(r.commands, d.file.isPersisting(shards))
			}
			continue
		}
		d.primaryTime.Store(r.timeMS)
		d.installShards(shards, r.Position)
		onSync(r.newKey)
		if !complete {
			complete = true
			d.file.waitUntilPersisting(shards, heartbeatInterval) // a slower disk is acknowledged with a later heartbeat
		}
		if !d.file.isPersisting(shards) {
			r.Position = Position{Term: seqNotPersisted, Number: seqNotPersisted}
		}
		if err := writeAck(conn, r.Position, r.newKey); err != nil {
			return fmt.Errorf("replicate: %w", err)
		}
	}
}

// writeAck sends a follower's acknowledgement: its position, and whether it promises not to take
// over from the primary.
func writeAck(conn net.Conn, p Position, promised bool) error {
	var b [ackSize]byte
	binary.LittleEndian.PutUint64(b[:], uint64(p.Term))
	binary.LittleEndian.PutUint64(b[8:], uint64(p.Number))
	if promised {
		b[16] = 1
	}
	_, err := conn.Write(b[:])
	return err
}

// installShards makes shards the current data and sets the position of the last write to p.
func (d *Data) installShards(shards *[shardCount]*shard, p Position) {
	d.orderMu.Lock()
	defer d.orderMu.Unlock()
	d.lastTerm.Store(p.Term)
	d.lastSeq.Store(p.Number)
	if d.shards.Swap(shards) != shards {
		notify(d.syncNow)
	}
}
