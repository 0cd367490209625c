// Package trunk carries many connections between two nodes over one.
//
// Whatever its streams have to say at a moment goes out by one call of the system, and one
// record of TLS, and so it comes in. [Dialer] opens streams on the side that asks, [Serve]
// takes them on the other one. Each is a [net.Conn] that ends, waits and fails alone; a slow
// one holds up no other. The package knows nothing of what is said, and imports no other
// package of this module.
package trunk

import (
	"errors"
	"fmt"
	"math"
	"net"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

// Trunk is a connection that carries streams.
type Trunk struct {
	nc     net.Conn
	accept func(net.Conn) // nil: this side opens the streams
	taken  sync.WaitGroup // calls of accept
	epoch  time.Time
	heard  atomic.Int64 // when something came last, since epoch
	stale  atomic.Bool  // it may be dead, so it gets no further streams

	mu      sync.Mutex
	pending sync.Cond // on mu: there is something to send, or the trunk ends
	out     []byte    // frames to be sent
	streams map[uint32]*stream
	last    uint32 // the highest number of a stream
	ending  bool   // nothing follows what is in out
	err     error  // why it has ended
}

// Serve hands each stream that the far side of nc opens to accept, in a goroutine of its own,
// until nc ends. It returns why that was, when all of them have returned.
func Serve(nc net.Conn, accept func(net.Conn)) error { return newTrunk(nc, accept).run() }

func newTrunk(nc net.Conn, accept func(net.Conn)) *Trunk {
	t := &Trunk{nc: nc, accept: accept, streams: map[uint32]*stream{}, epoch: time.Now()}
	t.pending.L = &t.mu
	return t
}

// run carries what is said until the connection ends.
func (t *Trunk) run() error {
	sent := make(chan struct{})
	go func() {
		defer close(sent)
		t.send()
	}()
	err := t.end(t.receive())
	<-sent
	t.taken.Wait()
	return err
}

// end closes the connection and all streams, and returns why it ended first.
func (t *Trunk) end(why error) error {
	t.mu.Lock()
	if t.err == nil {
		t.err = why
	}
	why = t.err
	all := t.streams
	t.streams = nil
	t.pending.Signal()
	t.mu.Unlock()
	_ = t.nc.Close()
	for _, s := range all {
		s.fail(why)
	}
	return why
}

// open begins a stream, unless the trunk takes none any more.
func (t *Trunk) open() *stream {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.err != nil || t.ending || t.last == math.MaxUint32 || t.stale.Load() {
		return nil
	}
	t.last++
	t.append(opened, t.last, 0, nil)
	return t.add(t.last)
}

// add takes a stream in. The caller holds mu.
func (t *Trunk) add(id uint32) *stream {
	s := newStream(t, id)
	t.streams[id] = s
	return s
}

// remove forgets a stream that this side has closed. The trunk ends with the last one of
// the side that opens them.
func (t *Trunk) remove(id uint32) {
	t.mu.Lock()
	delete(t.streams, id)
	last := t.accept == nil && len(t.streams) == 0
	if last {
		t.ending = true
		t.pending.Signal()
	}
	t.mu.Unlock()
	if last && t.stale.Load() {
		_ = t.nc.Close() // what is to be sent might wait for minutes
	}
}

// put has a frame sent, together with what others have to say.
func (t *Trunk) put(k kind, id uint32, size int, data []byte) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.err != nil {
		return t.err
	}
	t.append(k, id, size, data)
	return nil
}

// append is put without a look whether the trunk has ended. The caller holds mu.
func (t *Trunk) append(k kind, id uint32, size int, data []byte) {
	if t.out == nil {
		b, _ := outs.Get().(*[]byte)
		t.out = (*b)[:0]
	}
	t.out = append(appendHead(t.out, k, id, size), data...)
	t.pending.Signal()
}

// next waits for something to send; nil: there will be no more.
func (t *Trunk) next() []byte {
	t.mu.Lock()
	for len(t.out) == 0 && !t.ending && t.err == nil {
		t.pending.Wait()
	}
	t.mu.Unlock()
	runtime.Gosched() // who is about to say something, too, does so first
	t.mu.Lock()
	defer t.mu.Unlock()
	b := t.out
	t.out = nil
	if t.err != nil {
		return nil
	}
	return b
}

// send sends what there is at a time.
func (t *Trunk) send() {
	for b := t.next(); b != nil; b = t.next() {
		_, err := t.nc.Write(b)
		if cap(b) <= mostKept {
			outs.Put(&b)
		}
		if err != nil {
			_ = t.end(fmt.Errorf("send to peer: %w", err))
			return
		}
	}
	_ = t.end(net.ErrClosed)
}

// receive takes frames until the connection ends.
func (t *Trunk) receive() error {
	buf := make([]byte, 4*(headSize+mostData))
	r, w := 0, 0
	for {
		n, err := t.nc.Read(buf[w:])
		if err != nil {
			return fmt.Errorf("receive from peer: %w", err)
		}
		t.heard.Store(int64(time.Since(t.epoch)))
		w += n
		for {
			used, err := t.take(buf[r:w])
			if err != nil {
				return err
			}
			if used == 0 {
				break
			}
			r += used
		}
		if w = copy(buf, buf[r:w]); w == len(buf) {
			return errFrame
		}
		r = 0
	}
}

var errFrame = errors.New("the peer uses a different protocol")

// take does what the first frame of b says, and returns how long it is; 0: it is not whole.
func (t *Trunk) take(b []byte) (int, error) {
	if len(b) < headSize {
		return 0, nil
	}
	k, id, size := readHead(b)
	switch {
	case k > closed:
		return 0, errFrame
	case k == opened:
		return headSize, t.begin(id)
	case k != data:
		if s := t.find(id); s != nil {
			s.told(k, size)
		}
		return headSize, nil
	case size > mostData:
		return 0, errFrame
	case len(b) < headSize+size:
		return 0, nil
	}
	if s := t.find(id); s != nil && !s.deliver(b[headSize:headSize+size]) {
		return 0, errFrame
	}
	return headSize + size, nil
}

// begin takes a stream that the far side opens.
func (t *Trunk) begin(id uint32) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case t.accept == nil || id <= t.last:
		return errFrame
	case t.err == nil:
		t.last = id
		s := t.add(id)
		t.taken.Go(func() { t.accept(s) })
	}
	return nil
}

// find returns a stream; nil if this side has closed it.
func (t *Trunk) find(id uint32) *stream {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.streams[id]
}

// silent reports whether nothing has come for so long that the far side may be dead.
func (t *Trunk) silent() bool {
	return time.Since(t.epoch)-time.Duration(t.heard.Load()) > silence
}

// silence is how long a trunk may be silent while somebody waits for an answer. Its nodes
// check each other more often.
const silence = 450 * time.Millisecond
