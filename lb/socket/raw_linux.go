package socket

import (
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"unsafe"
)

// maxRawWrite is the size of the largest write made with a raw system call. Larger writes take long
// enough that the Go scheduler should be notified, so they go through package net.
const maxRawWrite = 64 << 10

// conn is a net.TCPConn that reads and writes with raw system calls. It still waits through the
// runtime's network poller.
type conn struct {
	*net.TCPConn
	raw     syscall.RawConn
	in, out rawCall
}

// rawCall is the state of a read or write system call. It is reused to avoid allocations.
type rawCall struct {
	mu    sync.Mutex // held for a whole Read or Write, so that concurrent writes do not interleave
	trap  uintptr    // system call number
	data  []byte
	n     int
	errno syscall.Errno
	try   func(fd uintptr) bool // the method value invoke, allocated once
}

// wrapRaw returns a connection that uses raw system calls, or nc itself if nc is not a *net.TCPConn
// with an accessible socket.
func wrapRaw(nc net.Conn) net.Conn {
	tcp, ok := nc.(*net.TCPConn)
	if !ok {
		return nc
	}
	raw, err := tcp.SyscallConn()
	if err != nil {
		return nc
	}
	c := &conn{TCPConn: tcp, raw: raw}
	c.in.trap, c.in.try = syscall.SYS_READ, c.in.invoke
	c.out.trap, c.out.try = syscall.SYS_WRITE, c.out.invoke
	return c
}

// invoke makes the system call. It returns false if the socket is not ready.
func (c *rawCall) invoke(fd uintptr) bool {
	for {
		n, _, err := syscall.RawSyscall(c.trap, fd, uintptr(unsafe.Pointer(&c.data[0])), uintptr(len(c.data))) // as in package syscall; c.data keeps the buffer alive
		if err == syscall.EINTR {
			continue
		}
		c.n, c.errno = int(n), err
		return err != syscall.EAGAIN
	}
}

// run performs the read or write system call on data, which must not be empty. wait is the socket's
// RawConn.Read or RawConn.Write, which retries the call once the socket is ready. The caller holds
// mu.
func (c *rawCall) run(wait func(try func(fd uintptr) bool) error, data []byte) (int, syscall.Errno, error) {
	c.data = data
	defer func() { c.data = nil }()
	if err := wait(c.try); err != nil {
		return 0, 0, err
	}
	return c.n, c.errno, nil
}

// Read implements net.Conn.
func (c *conn) Read(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	c.in.mu.Lock()
	defer c.in.mu.Unlock()
	n, errno, err := c.in.run(c.raw.Read, p)
	switch {
	case err != nil:
		return 0, err
	case errno != 0:
		return 0, c.opError("read", errno)
	case n == 0:
		return 0, io.EOF
	}
	return n, nil
}

// Write implements net.Conn.
func (c *conn) Write(p []byte) (int, error) {
	c.out.mu.Lock()
	defer c.out.mu.Unlock()
	if len(p) > maxRawWrite {
		return c.TCPConn.Write(p)
	}
	for done := 0; ; {
		if done == len(p) {
			return done, nil
		}
		n, errno, err := c.out.run(c.raw.Write, p[done:])
		switch {
		case err != nil:
			return done, err
		case errno != 0:
			return done, c.opError("write", errno)
		}
		done += n
	}
}

// opError wraps err as package net would.
func (c *conn) opError(op string, err syscall.Errno) error {
	return &net.OpError{Op: op, Net: c.LocalAddr().Network(), Source: c.LocalAddr(), Addr: c.RemoteAddr(), Err: os.NewSyscallError(op, err)}
}
