// Package trunk multiplexes many connections between two nodes over one.
//
// The pending data of all streams is sent, and received, with one system call and one TLS record.
// [Dialer] opens streams on the client side, and [Serve] accepts them on the server side. Each
// stream is a [net.Conn] that blocks, fails and closes independently, so a slow one delays no
// other. The package does not interpret the data.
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

// Trunk is a multiplexed connection: one network connection between two nodes that carries many streams.
type Trunk struct {
	nc           net.Conn
	accept       func(net.Conn) // nil on the side that opens streams
	handlers     sync.WaitGroup // running calls of accept
	epoch        time.Time      // when the connection was created
	lastReceived atomic.Int64   // nanoseconds since epoch
	stale        atomic.Bool    // presumed dead, so it gets no new streams

	mu      sync.Mutex
	pending sync.Cond // on mu: out has data, or the connection is closing
	out     []byte    // frames to be sent
	streams map[uint32]*stream
	lastID  uint32 // highest stream ID so far
	closing bool   // close once out has been sent
	err     error  // why it was closed
}

// Serve runs the server side of a multiplexed connection on nc. It calls accept on a new goroutine for
// each stream that the peer opens. When nc closes, it waits for those calls to return and returns the
// reason for the close.
func Serve(nc net.Conn, accept func(net.Conn)) error { return newTrunk(nc, accept).run() }

func newTrunk(nc net.Conn, accept func(net.Conn)) *Trunk {
	t := &Trunk{nc: nc, accept: accept, streams: map[uint32]*stream{}, epoch: time.Now()}
	t.pending.L = &t.mu
	return t
}

// run sends and receives frames until the connection closes.
func (t *Trunk) run() error {
	sent := make(chan struct{})
	go func() {
		defer close(sent)
		t.sendLoop()
	}()
	err := t.close(t.receiveLoop())
	<-sent
	t.handlers.Wait()
	return err
}

// close closes the connection and fails all streams. It returns the cause of the first close.
func (t *Trunk) close(cause error) error {
	t.mu.Lock()
	if t.err == nil {
		t.err = cause
	}
	cause = t.err
	all := t.streams
	t.streams = nil
	t.pending.Signal()
	t.mu.Unlock()
	_ = t.nc.Close()
	for _, s := range all {
		s.fail(cause)
	}
	return cause
}

// open opens a stream. It returns nil if the multiplexed connection is closing, is presumed dead or has
// run out of stream IDs.
func (t *Trunk) open() *stream {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.err != nil || t.closing || t.lastID == math.MaxUint32 || t.stale.Load() {
		return nil
	}
	t.lastID++
	t.enqueueLocked(frameOpen, t.lastID, 0, nil)
	return t.add(t.lastID)
}

// add creates and registers a stream. The caller holds mu.
func (t *Trunk) add(id uint32) *stream {
	s := newStream(t, id)
	t.streams[id] = s
	return s
}

// remove unregisters a stream that this side has closed. On the dialing side, removing the last stream
// also closes the multiplexed connection.
func (t *Trunk) remove(id uint32) {
	t.mu.Lock()
	delete(t.streams, id)
	last := t.accept == nil && len(t.streams) == 0
	if last {
		t.closing = true
		t.pending.Signal()
	}
	t.mu.Unlock()
	if last && t.stale.Load() {
		_ = t.nc.Close() // a pending write could block for minutes
	}
}

// enqueue adds a frame to the send buffer. size is the length of data, or the credit of a frameCredit.
// It fails if the connection is closed.
func (t *Trunk) enqueue(typ frameType, streamID uint32, size int, data []byte) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.err != nil {
		return t.err
	}
	t.enqueueLocked(typ, streamID, size, data)
	return nil
}

// enqueueLocked is enqueue without the check for a closed connection. The caller holds mu.
func (t *Trunk) enqueueLocked(typ frameType, streamID uint32, size int, data []byte) {
	if t.out == nil {
		b, _ := sendBufPool.Get().(*[]byte)
		t.out = (*b)[:0]
	}
	t.out = append(appendHeader(t.out, typ, streamID, size), data...)
	t.pending.Signal()
}

// nextBatch waits for frames to send and returns all queued frames. It returns nil once the connection
// has closed, or is closing and has nothing left to send.
func (t *Trunk) nextBatch() []byte {
	t.mu.Lock()
	for len(t.out) == 0 && !t.closing && t.err == nil {
		t.pending.Wait()
	}
	t.mu.Unlock()
	runtime.Gosched() // let runnable writers join the batch
	t.mu.Lock()
	defer t.mu.Unlock()
	b := t.out
	t.out = nil
	if t.err != nil {
		return nil
	}
	return b
}

// sendLoop writes queued frames to the connection, one Write call per batch, until it closes.
func (t *Trunk) sendLoop() {
	for b := t.nextBatch(); b != nil; b = t.nextBatch() {
		_, err := t.nc.Write(b)
		if cap(b) <= maxPooledSendBuf {
			sendBufPool.Put(&b)
		}
		if err != nil {
			_ = t.close(fmt.Errorf("send to peer: %w", err))
			return
		}
	}
	_ = t.close(net.ErrClosed)
}

// receiveLoop handles incoming frames until the connection closes.
func (t *Trunk) receiveLoop() error {
	buf := make([]byte, 4*(headerSize+maxFrameData))
	r, w := 0, 0
	for {
		n, err := t.nc.Read(buf[w:])
		if err != nil {
			return fmt.Errorf("receive from peer: %w", err)
		}
		t.lastReceived.Store(int64(time.Since(t.epoch)))
		w += n
		for {
			used, err := t.handleFrame(buf[r:w])
			if err != nil {
				return err
			}
			if used == 0 {
				break
			}
			r += used
		}
		if w = copy(buf, buf[r:w]); w == len(buf) {
			return errProtocol
		}
		r = 0
	}
}

// errProtocol means that the peer sent an invalid frame or violated flow control.
var errProtocol = errors.New("the peer uses a different protocol")

// handleFrame handles the first frame in b and returns its length, or 0 if it is incomplete.
func (t *Trunk) handleFrame(b []byte) (int, error) {
	if len(b) < headerSize {
		return 0, nil
	}
	typ, id, size := parseHeader(b)
	switch {
	case typ > frameClose:
		return 0, errProtocol
	case typ == frameOpen:
		return headerSize, t.acceptStream(id)
	case typ != frameData:
		if s := t.find(id); s != nil {
			s.handleControl(typ, size)
		}
		return headerSize, nil
	case size > maxFrameData:
		return 0, errProtocol
	case len(b) < headerSize+size:
		return 0, nil
	}
	if s := t.find(id); s != nil && !s.deliver(b[headerSize:headerSize+size]) {
		return 0, errProtocol
	}
	return headerSize + size, nil
}

// acceptStream accepts a stream that the peer has opened.
func (t *Trunk) acceptStream(id uint32) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case t.accept == nil || id <= t.lastID:
		return errProtocol
	case t.err == nil:
		t.lastID = id
		s := t.add(id)
		t.handlers.Go(func() { t.accept(s) })
	}
	return nil
}

// find returns the stream with the given ID, or nil if this side has closed it.
func (t *Trunk) find(id uint32) *stream {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.streams[id]
}

// peerUnresponsive reports whether nothing has been received for longer than maxSilence, so that
// the peer may be dead.
func (t *Trunk) peerUnresponsive() bool {
	return time.Since(t.epoch)-time.Duration(t.lastReceived.Load()) > maxSilence
}

// maxSilence is how long a connection may receive nothing, while a stream awaits a reply, before the peer is
// presumed dead. It exceeds the balancer's default health check interval.
const maxSilence = 450 * time.Millisecond
