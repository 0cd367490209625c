package tcp

import (
	"bytes"
	"errors"
	"io"
	"os"
	"time"
)

// A closing connection is read in rounds, until the sender closes it too or two rounds in a row are light.
const (
	lingerRound  = 250 * time.Millisecond
	lingerRounds = 20
	lightRound   = 16 << 10 // bytes; less is a sender's normal traffic, not its backlog
	maxRemainder = 8 << 20  // bytes; more than the usual socket buffers of both sides
)

// hangUp closes the connection without dropping what the sender has already written: c.frames
// continues with those bytes. Closing with unread data would also reset the connection, which
// can destroy the last reply.
func (c *inbound) hangUp() {
	if c.hungUp {
		return
	}
	c.hungUp = true
	if half, ok := c.socket.(interface{ CloseWrite() error }); ok {
		_ = half.CloseWrite() // received data is readable even if the sender has left
	}
	var rest bytes.Buffer
	in := &io.LimitedReader{R: c.frames.in, N: maxRemainder}
	for round, light := 0, 0; round < lingerRounds && light < 2; round++ {
		_ = c.socket.SetReadDeadline(time.Now().Add(lingerRound))
		n, err := rest.ReadFrom(in)
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			break
		}
		light++
		if n >= lightRound {
			light = 0
		}
	}
	_ = c.socket.Close()
	if in.N == 0 {
		c.warn("connection reset because its sender ignored that it was closed; further data is discarded", "remote", c.sender)
	}
	c.frames.in.Reset(&rest)
}
