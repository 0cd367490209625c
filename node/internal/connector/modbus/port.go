package modbus

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"sync"
	"time"
)

// maxSocketIdle is when an unused socket is closed, because many converters accept only one.
const maxSocketIdle = time.Minute

// maxHistory bounds the memory for a port that receives continuously.
const maxHistory = 64 << 10

// port is an open serial port or socket. It reads continuously and closes itself after an error:
// an unplugged adapter that is still open comes back under another name.
type port struct {
	stream      io.ReadWriteCloser
	closeStream func()
	chunks      chan []byte
	done        chan struct{} // closed after err is set
	err         error
	echo        echoState
	history     []byte // what next has returned, until it is counted
}

func newPort(stream io.ReadWriteCloser) *port {
	p := &port{stream: stream, closeStream: sync.OnceFunc(func() { _ = stream.Close() }), chunks: make(chan []byte, 1024), done: make(chan struct{})}
	go p.receive()
	return p
}

func (p *port) receive() {
	defer func() {
		if cause := recover(); cause != nil { // on macOS, the library fails with descriptors above 1023
			p.err = fmt.Errorf("read the port: %v", cause)
		}
		p.closeStream()
		close(p.done)
		close(p.chunks)
	}()
	buffer := make([]byte, rtuOverhead+maxPDU)
	for p.err == nil {
		var n int
		n, p.err = p.stream.Read(buffer)
		if n > 0 && len(p.chunks) < cap(p.chunks) { // it is full only while no request runs
			p.chunks <- bytes.Clone(buffer[:n])
		}
	}
}

// next returns the next bytes, or none if the port is silent for so long.
func (p *port) next(ctx context.Context, wait time.Duration) ([]byte, error) {
	if len(p.chunks) > 0 {
		return p.record(<-p.chunks), nil
	}
	select {
	case chunk, open := <-p.chunks:
		if !open {
			return nil, lostError{p.err}
		}
		return p.record(chunk), nil
	case <-time.After(wait):
		return nil, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (p *port) record(chunk []byte) []byte {
	if len(p.history) < maxHistory {
		p.history = append(p.history, chunk...)
	}
	return chunk
}

// discard drops what arrives until the port has been silent for gap.
func (p *port) discard(ctx context.Context, gap, limit time.Duration) error {
	for start := time.Now(); time.Since(start) < limit; {
		if chunk, err := p.next(ctx, gap); len(chunk) == 0 {
			return err
		}
	}
	return fmt.Errorf("the line was not idle for %s; check its wiring, and that it has no other client", limit.Round(time.Millisecond))
}

func (p *port) write(frame []byte, limit time.Duration) error {
	if socket, ok := p.stream.(net.Conn); ok {
		_ = socket.SetReadDeadline(time.Now().Add(limit + maxSocketIdle))
	}
	defer time.AfterFunc(limit, p.closeStream).Stop()
	if _, err := p.stream.Write(frame); err != nil {
		p.close()
		return lostError{err}
	}
	return nil
}

func (p *port) usable() bool {
	select {
	case <-p.done:
		return false
	default:
		return true
	}
}

func (p *port) close() {
	p.closeStream()
	<-p.done
}
