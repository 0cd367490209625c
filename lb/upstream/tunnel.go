package upstream

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"time"
)

// tunnel joins client and server after both have agreed on another protocol. Nothing that
// the client sent early has gone to the server before.
func (x *exchange) tunnel(a *answer) error {
	asked := upgrade(x.r)
	if asked == "" || !strings.EqualFold(asked, a.upgrade) {
		return fmt.Errorf("%w: it switches to protocol %.40q, but the client requested %.40q", ErrAnswer, a.upgrade, asked)
	}
	x.res.Status = a.status
	if x.o.OnHeader != nil && !x.o.OnHeader(a.status, a.header) {
		x.res.Dropped = true
		return nil
	}
	client, early, err := http.NewResponseController(x.w).Hijack()
	if err != nil {
		return fmt.Errorf("%w: switch protocols: %w", ErrClient, err)
	}
	defer func() { _ = client.Close() }()
	x.res.Begun = true
	h := x.w.Header()
	maps.Copy(h, a.header)
	if err := errors.Join(client.SetDeadline(time.Time{}), x.c.SetDeadline(time.Time{})); err != nil {
		return fmt.Errorf("switch protocols: %w", err)
	}
	if _, err := client.Write(appendSwitch(nil, h, a.upgrade)); err != nil {
		return fmt.Errorf("%w: switch protocols: %w", ErrClient, err)
	}
	said, _ := early.Peek(early.Reader.Buffered())
	t := &tunnel{client: client, server: x.c}
	up := make(chan error, 1)
	go func() { up <- t.carry(t.server.Conn, client, said, &t.in) }()
	first := bytes.Clone(x.c.take(room))
	x.c.release()
	err = t.carry(client, t.server.Conn, first, &t.out)
	err = errors.Join(err, <-up)
	x.res.In, x.res.Out = t.in, t.out
	return err
}

// appendSwitch writes the answer that ends HTTP on a connection.
func appendSwitch(b []byte, h http.Header, to string) []byte {
	b = append(b, "HTTP/1.1 101 Switching Protocols\r\n"...)
	for name, values := range h {
		if hopByHop(name) {
			continue
		}
		for _, v := range values {
			b = appendField(b, name, v)
		}
	}
	return append(appendField(append(b, "Connection: Upgrade\r\n"...), "Upgrade", to), "\r\n"...)
}

// tunnel is what its two directions share.
type tunnel struct {
	client  net.Conn
	server  *conn
	ended   atomic.Bool // one side has said all, or failed
	in, out int64
}

// carry brings to one side what the other has said already and says from now on, and counts
// it. At its end the first is told, and may go on itself; a failure ends both.
func (t *tunnel) carry(to, from net.Conn, said []byte, count *int64) error {
	err := copyAll(to, io.MultiReader(bytes.NewReader(said), from), count)
	if err == nil {
		t.ended.Store(true)
		if half, ok := to.(interface{ CloseWrite() error }); ok && half.CloseWrite() == nil {
			return nil
		}
	}
	first := !t.ended.Swap(true)
	t.server.cut()
	_ = t.client.Close()
	if !first && errors.Is(err, net.ErrClosed) {
		return nil // the other direction says why
	}
	return err
}

// copyAll is io.Copy with little memory, since a tunnel may last for days.
func copyAll(to io.Writer, from io.Reader, count *int64) (err error) {
	// Alone, neither side brings a larger buffer of its own.
	if *count, err = io.CopyBuffer(struct{ io.Writer }{to}, struct{ io.Reader }{from}, make([]byte, small)); err != nil {
		return fmt.Errorf("relay upgraded connection: %w", err)
	}
	return nil
}
