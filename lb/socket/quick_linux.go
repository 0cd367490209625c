package socket

import (
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"unsafe"
)

// longest is how much is written by a quick call: the scheduler should know of one that
// copies more.
const longest = 64 << 10

// conn does with its socket what net.TCPConn does. Waiting is left to that.
type conn struct {
	*net.TCPConn
	socket  syscall.RawConn
	in, out call
}

// call is a read or a write of the system. Its memory is kept for the next one.
type call struct {
	mu     sync.Mutex // held until all is read or written: what two write at a time is not mixed
	number uintptr    // by which the system knows it
	data   []byte
	done   int
	fault  syscall.Errno
	try    func(fd uintptr) bool
}

func quick(nc net.Conn) net.Conn {
	tcp, ok := nc.(*net.TCPConn)
	if !ok {
		return nc
	}
	socket, err := tcp.SyscallConn()
	if err != nil {
		return nc
	}
	c := &conn{TCPConn: tcp, socket: socket}
	c.in.number, c.in.try = syscall.SYS_READ, c.in.ask
	c.out.number, c.out.try = syscall.SYS_WRITE, c.out.ask
	return c
}

// ask calls the system; false: the socket has to be waited for.
func (c *call) ask(fd uintptr) bool {
	for {
		n, _, err := syscall.RawSyscall(c.number, fd, uintptr(unsafe.Pointer(&c.data[0])), uintptr(len(c.data))) //nolint:gosec // as package syscall does it; data is kept until the call has ended
		if err == syscall.EINTR {
			continue
		}
		c.done, c.fault = int(n), err //nolint:gosec // at most what data has
		return err != syscall.EAGAIN
	}
}

// run has the system read into data, which is not empty, or write it. The caller holds mu.
func (c *call) run(wait func(try func(fd uintptr) bool) error, data []byte) (int, syscall.Errno, error) {
	c.data = data
	defer func() { c.data = nil }()
	if err := wait(c.try); err != nil {
		return 0, 0, err
	}
	return c.done, c.fault, nil
}

// Read implements net.Conn.
func (c *conn) Read(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	c.in.mu.Lock()
	defer c.in.mu.Unlock()
	n, fault, err := c.in.run(c.socket.Read, p)
	switch {
	case err != nil:
		return 0, err
	case fault != 0:
		return 0, c.failed("read", fault)
	case n == 0:
		return 0, io.EOF
	}
	return n, nil
}

// Write implements net.Conn.
func (c *conn) Write(p []byte) (int, error) {
	c.out.mu.Lock()
	defer c.out.mu.Unlock()
	if len(p) > longest {
		return c.TCPConn.Write(p)
	}
	for done := 0; ; {
		if done == len(p) {
			return done, nil
		}
		n, fault, err := c.out.run(c.socket.Write, p[done:])
		switch {
		case err != nil:
			return done, err
		case fault != 0:
			return done, c.failed("write", fault)
		}
		done += n
	}
}

// failed is the error that package net has for a call.
func (c *conn) failed(call string, err syscall.Errno) error {
	return &net.OpError{Op: call, Net: c.LocalAddr().Network(), Source: c.LocalAddr(), Addr: c.RemoteAddr(), Err: os.NewSyscallError(call, err)}
}
