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

// tunnel relays bytes between client and server after both have agreed on a protocol upgrade. Any
// bytes that the client sent before the 101 response are forwarded after the upgrade.
func (x *exchange) tunnel(resp *responseHead) error {
	requested := requestedUpgrade(x.r)
	if requested == "" || !strings.EqualFold(requested, resp.upgrade) {
		return fmt.Errorf("%w: it switches to protocol %.40q, but the client requested %.40q", ErrAnswer, resp.upgrade, requested)
	}
	x.res.Status = resp.status
	if x.opts.OnHeader != nil && !x.opts.OnHeader(resp.status, resp.header) {
		x.res.Dropped = true
		return nil
	}
	client, rw, err := http.NewResponseController(x.w).Hijack()
	if err != nil {
		return fmt.Errorf("%w: switch protocols: %w", ErrClient, err)
	}
	defer func() { _ = client.Close() }()
	x.res.Begun = true
	h := x.w.Header()
	maps.Copy(h, resp.header)
	if err := errors.Join(client.SetDeadline(time.Time{}), x.c.SetDeadline(time.Time{})); err != nil {
		return fmt.Errorf("switch protocols: %w", err)
	}
	if _, err := client.Write(appendSwitchingProtocols(nil, h, resp.upgrade)); err != nil {
		return fmt.Errorf("%w: switch protocols: %w", ErrClient, err)
	}
	buffered, _ := rw.Peek(rw.Reader.Buffered())
	t := &tunnel{client: client, server: x.c}
	up := make(chan error, 1)
	go func() { up <- t.relay(t.server.Conn, client, buffered, &t.in) }()
	first := bytes.Clone(x.c.consume(bufSize))
	x.c.releaseBuf()
	err = t.relay(client, t.server.Conn, first, &t.out)
	err = errors.Join(err, <-up)
	x.res.In, x.res.Out = t.in, t.out
	return err
}

// appendSwitchingProtocols appends the 101 response.
func appendSwitchingProtocols(b []byte, h http.Header, protocol string) []byte {
	b = append(b, "HTTP/1.1 101 Switching Protocols\r\n"...)
	for name, values := range h {
		if isHopByHop(name) {
			continue
		}
		for _, v := range values {
			b = appendField(b, name, v)
		}
	}
	return append(appendField(append(b, "Connection: Upgrade\r\n"...), "Upgrade", protocol), "\r\n"...)
}

// tunnel is the state that both directions of an upgraded connection share.
type tunnel struct {
	client  net.Conn
	server  *conn
	ended   atomic.Bool // one direction has reached EOF or failed
	in, out int64       // bytes relayed from and to the client
}

// relay writes buffered to dst, then copies src to dst, and stores the number of bytes in count. At
// EOF it half-closes dst, so that the opposite direction can continue. An error closes both
// connections.
func (t *tunnel) relay(dst, src net.Conn, buffered []byte, count *int64) error {
	err := copyAll(dst, io.MultiReader(bytes.NewReader(buffered), src), count)
	if err == nil {
		t.ended.Store(true)
		if half, ok := dst.(interface{ CloseWrite() error }); ok && half.CloseWrite() == nil {
			return nil
		}
	}
	first := !t.ended.Swap(true)
	t.server.abort()
	_ = t.client.Close()
	if !first && errors.Is(err, net.ErrClosed) {
		return nil // the other direction reports the cause
	}
	return err
}

// copyAll is io.Copy with a small buffer, since a tunnel may last for days. It stores the number of
// bytes copied in count.
func copyAll(dst io.Writer, src io.Reader, count *int64) (err error) {
	// The wrappers hide ReadFrom and WriteTo, which would use larger buffers.
	if *count, err = io.CopyBuffer(struct{ io.Writer }{dst}, struct{ io.Reader }{src}, make([]byte, smallBufSize)); err != nil {
		return fmt.Errorf("relay upgraded connection: %w", err)
	}
	return nil
}
