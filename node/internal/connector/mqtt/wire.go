package mqtt

import (
	"bufio"
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
)

// Packet types, in the upper four bits of a packet's first byte.
const (
	typePublish    = 3
	typePingReq    = 12
	typePingResp   = 13
	typeDisconnect = 14
)

// headerRoom is allowed for a packet in addition to its payload: topic and properties.
const headerRoom = 256 << 10

var (
	errClosed    = errors.New("the connection was closed")
	errSilent    = errors.New("the broker did not respond in time")
	errMalformed = errors.New("the server sent data that is not valid MQTT")
	errAbandoned = errors.New("the broker missed a keep-alive or violated the protocol")
)

// wire is the connection below a client library. The libraries allocate whatever size a packet
// announces, up to 256 MB, so wire replaces the payload of an oversized message with a note of
// its size. It also records why the connection ended.
type wire struct {
	net.Conn
	sync.Mutex // the MQTT 5 library holds it while it writes the parts of a packet

	v5     bool
	limit  int    // largest payload that is passed on
	marker []byte // starts the note; random, so that no publisher can imitate it

	alive context.Context // ends with the connection, with the first cause
	end   context.CancelCauseFunc
	pong  atomic.Pointer[chan struct{}] // closed and replaced at each PINGRESP

	in      *bufio.Reader
	pending []byte // the start of the current packet, not yet read by the library
	rest    int    // bytes of the current packet that follow in the input
}

func newWire(conn net.Conn, v5 bool, limit int) *wire {
	w := &wire{Conn: conn, v5: v5, limit: limit, marker: []byte(rand.Text()), in: bufio.NewReader(conn)}
	w.alive, w.end = context.WithCancelCause(context.Background())
	w.pong.Store(new(make(chan struct{})))
	return w
}

// err returns why the connection ended, or nil.
func (w *wire) err() error { return context.Cause(w.alive) }

// fail closes the socket, which unblocks every read and write.
func (w *wire) fail(cause error) {
	switch {
	case errors.Is(cause, io.EOF), errors.Is(cause, io.ErrUnexpectedEOF):
		cause = errors.New("the broker closed the connection")
	case errors.Is(cause, context.DeadlineExceeded), errors.Is(cause, os.ErrDeadlineExceeded):
		cause = errSilent
	}
	w.end(cause)
	socket := w.Conn
	if secured, ok := socket.(*tls.Conn); ok {
		socket = secured.NetConn() // closing the TLS layer writes, and can block
	}
	_ = socket.Close()
}

// bind fails the connection if ctx ends before release is called.
func (w *wire) bind(ctx context.Context) (release func()) {
	stop := context.AfterFunc(ctx, func() { w.fail(ctx.Err()) })
	return func() { stop() }
}

// Close is called by the libraries when they give up.
func (w *wire) Close() error {
	w.fail(errAbandoned)
	return nil
}

// ping makes a round trip. The libraries ignore the additional response.
func (w *wire) ping(ctx context.Context) error {
	pong, written := *w.pong.Load(), w.bind(ctx)
	w.Lock()
	_, err := w.Write(fixedHeader(typePingReq<<4, 0))
	w.Unlock()
	written()
	if err != nil {
		return w.err()
	}
	select {
	case <-pong:
		return nil
	case <-w.alive.Done():
		return w.err()
	case <-ctx.Done():
		return errSilent
	}
}

// Write implements [net.Conn].
func (w *wire) Write(p []byte) (int, error) {
	n, err := w.Conn.Write(p)
	if err != nil {
		w.fail(err)
	}
	return n, err
}

// Read implements [net.Conn], for one goroutine.
func (w *wire) Read(p []byte) (n int, err error) {
	if len(w.pending) == 0 && w.rest == 0 {
		err = w.nextPacket()
	}
	switch {
	case err != nil:
	case len(w.pending) > 0:
		n = copy(p, w.pending)
		w.pending = w.pending[n:]
	default:
		n, err = w.in.Read(p[:min(len(p), w.rest)])
		w.rest -= n
	}
	if err != nil {
		w.fail(err)
	}
	return n, err
}

func (w *wire) nextPacket() error {
	first, err := w.in.ReadByte()
	if err != nil {
		return err
	}
	size, _, err := w.readLength()
	if err != nil {
		return err
	}
	switch kind := first >> 4; {
	case kind == typePublish && size > w.limit+headerRoom:
		return w.skipPayload(first, size)
	case kind != typePublish && size > headerRoom:
		return errMalformed
	case kind == typePingResp:
		close(*w.pong.Swap(new(make(chan struct{}))))
	case kind == typeDisconnect && size > 0:
		if code, err := w.in.Peek(1); err == nil {
			w.end(fmt.Errorf("the broker closed the connection: %s", reason(code[0], "")))
		}
	}
	w.pending, w.rest = fixedHeader(first, size), size
	return nil
}

// readLength reads a variable byte integer, and returns it with its number of bytes.
func (w *wire) readLength() (length, width int, err error) {
	for width < 4 {
		b, err := w.in.ReadByte()
		if err != nil {
			return 0, 0, err
		}
		length |= int(b&0x7f) << (7 * width)
		width++
		if b&0x80 == 0 {
			return length, width, nil
		}
	}
	return 0, 0, errMalformed
}

// skipPayload consumes a PUBLISH packet, and substitutes one with only its topic, its packet ID
// and the note.
func (w *wire) skipPayload(first byte, size int) error {
	prefix, err := w.in.Peek(2)
	if err != nil {
		return err
	}
	length := 2 + int(binary.BigEndian.Uint16(prefix))
	if qos := first >> 1 & 3; qos > 0 {
		length += 2
	}
	packet := make([]byte, length)
	if _, err := io.ReadFull(w.in, packet); err != nil {
		return err
	}
	if _, err := w.in.Discard(size - length); err != nil {
		return err
	}
	if w.v5 {
		packet = append(packet, 0) // no properties
	}
	packet = binary.AppendUvarint(append(packet, w.marker...), uint64(size-length))
	w.pending = append(fixedHeader(first, len(packet)), packet...)
	return nil
}

// skipped returns the size of the payload and properties that a note stands for.
func (w *wire) skipped(payload []byte) (size int, ok bool) {
	note, ok := bytes.CutPrefix(payload, w.marker)
	n, _ := binary.Uvarint(note)
	return int(n), ok
}

func fixedHeader(first byte, size int) []byte {
	return binary.AppendUvarint([]byte{first}, uint64(size))
}
