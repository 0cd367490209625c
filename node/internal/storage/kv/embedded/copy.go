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

// beat is how often whoever has a copy hears something, so that both know of each other.
const (
	beat     = time.Second
	patience = 5 * beat // after which whoever says nothing is taken for gone
)

// unpersisted is what a follower acknowledges while its replica is not on disk.
const unpersisted = -1

// follower is another node with a copy.
type follower struct {
	node   string
	most   int64 // bytes that it may hold; 0: not bounded
	tail   *tail
	has    int64     // the number of the last write that it acknowledged, or unpersisted
	relied time.Time // when it last said that it knows that it is relied on
}

// Copier is another node that wants a copy.
type Copier struct {
	Node   string
	Memory int64 // how much it may hold; 0: not bounded
	Conn   net.Conn
}

// Copy gives another node all there is, and then each change, until ctx ends, the node is
// too slow or the connection breaks. The other node calls [Data.Follow].
func (d *Data) Copy(ctx context.Context, by Copier) error {
	to, t := by.Conn, newTail(d.mostWaiting())
	f := &follower{node: by.Node, most: by.Memory, tail: t, has: unpersisted}
	parts := d.set()
	defer func() {
		for _, s := range parts {
			s.leave(t)
		}
		d.followers(func(all []*follower) []*follower {
			return slices.DeleteFunc(all, func(o *follower) bool { return o == f })
		})
	}()
	for _, s := range parts {
		s.join(t, d.now(), d.Position())
		if err := t.send(to); err != nil {
			return err
		}
	}
	d.followers(func(all []*follower) []*follower { return append(all, f) })
	heard := make(chan error, 1)
	go func() { heard <- d.hear(to, f) }()
	tick := time.NewTicker(beat)
	defer tick.Stop()
	for {
		d.mark(t, d.relies.Load())
		if err := t.send(to); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case err := <-heard:
			return err
		case <-t.more:
		case <-tick.C:
		}
	}
}

// send sends what waits.
func (t *tail) send(to net.Conn) error {
	select {
	case <-t.more: // what comes after take says so again
	default:
	}
	frames, all := t.take()
	if !all {
		return errors.New("the replica cannot keep up with the writes")
	}
	if err := to.SetWriteDeadline(time.Now().Add(patience)); err != nil {
		return err
	}
	_, err := to.Write(frames)
	return err
}

// said is what a follower says of itself: its position, and whether it is relied on.
const said = 17

// hear notes what a follower says that it has.
func (d *Data) hear(from net.Conn, f *follower) error {
	var b [said]byte
	for {
		if err := from.SetReadDeadline(time.Now().Add(patience)); err != nil {
			return err
		}
		if _, err := io.ReadFull(from, b[:]); err != nil {
			return err
		}
		has := int64(binary.LittleEndian.Uint64(b[8:])) //nolint:gosec // tell converted it
		d.followers(func(all []*follower) []*follower {
			if f.has = has; has != unpersisted && slices.Contains(all, f) {
				d.acknowledged[f.node] = max(has, d.acknowledged[f.node])
			}
			if b[16] == 1 {
				f.relied = time.Now()
			}
			return all
		})
	}
}

// Rely says to those who follow whether they are relied on to do so; see [Data.Relied].
func (d *Data) Rely(on bool) {
	if d.relies.Swap(on) == on {
		return
	}
	d.copies.Lock()
	defer d.copies.Unlock()
	for _, f := range d.copying {
		f.tail.poke()
	}
}

// Relied returns the nodes that follow, and have said within a length of time that they know
// that they are relied on.
func (d *Data) Relied(within time.Duration) map[string]bool {
	d.copies.Lock()
	defer d.copies.Unlock()
	nodes := map[string]bool{}
	for _, f := range d.copying {
		if time.Since(f.relied) < within {
			nodes[f.node] = true
		}
	}
	return nodes
}

// followers changes the list of them, and wakes who waits for it.
func (d *Data) followers(change func([]*follower) []*follower) {
	d.copies.Lock()
	defer d.copies.Unlock()
	d.copying = change(d.copying)
	least := d.cfg.Memory
	for _, f := range d.copying {
		if f.most > 0 && (least == 0 || f.most < least) {
			least = f.most
		}
	}
	d.most.Store(least)
	close(d.news)
	d.news = make(chan struct{})
}

// ErrTooLarge ends following a node that holds more than this one may.
var ErrTooLarge = errors.New("this node has too little memory for a replica")

// Follow takes the copy that another node gives by [Data.Copy], and then each change. What
// was here counts until the copy is whole. from reads from conn. It calls level whenever all
// is here that was there, with whether the other node relies on this one, and returns when
// the connection breaks. It acknowledges writes only while the copy is on disk and the disk
// accepts changes.
func (d *Data) Follow(conn net.Conn, from io.Reader, level func(relied bool)) error {
	parts, err := newShards()
	if err != nil {
		return err
	}
	complete := false
	for {
		if err := conn.SetReadDeadline(time.Now().Add(patience)); err != nil {
			return fmt.Errorf("replicate: %w", err)
		}
		r, _, err := readFrame(from)
		if err != nil {
			return fmt.Errorf("replicate: %w", err)
		}
		if len(r.commands) > 0 {
			d.in(parts, r.commands[0][1]).apply(r)
			if d.cfg.Memory > 0 && size(parts).Bytes > 2*d.cfg.Memory {
				return ErrTooLarge
			}
			if complete {
				d.setPosition(r.Position)
			}
			continue
		}
		d.heard.Store(r.at)
		d.adopt(parts, r.Position)
		level(r.fresh)
		if !complete {
			complete = true
			d.file.await(parts, beat) // a slower disk is acknowledged with a later heartbeat
		}
		if !d.file.has(parts) {
			r.Position = Position{Term: unpersisted, Number: unpersisted}
		}
		if err := tell(conn, r.Position, r.fresh); err != nil {
			return fmt.Errorf("replicate: %w", err)
		}
	}
}

// tell says what a follower has.
func tell(conn net.Conn, p Position, relied bool) error {
	var b [said]byte
	binary.LittleEndian.PutUint64(b[:], uint64(p.Term))    //nolint:gosec // hear converts it back
	binary.LittleEndian.PutUint64(b[8:], uint64(p.Number)) //nolint:gosec // as above
	if relied {
		b[16] = 1
	}
	_, err := conn.Write(b[:])
	return err
}

// adopt makes parts the data of this node, at a position.
func (d *Data) adopt(parts *[shards]*shard, p Position) {
	d.order.Lock()
	defer d.order.Unlock()
	d.last.Store(p.Term)
	d.written.Store(p.Number)
	if d.parts.Swap(parts) != parts {
		notify(d.replaced)
	}
}
