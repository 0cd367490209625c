package front

import (
	"context"
	"io"
	"sync"
)

// copyBufPool holds the buffers for ReadFrom.
var copyBufPool = sync.Pool{New: func() any { return new([32 << 10]byte) }}

// ReadFrom implements io.ReaderFrom, so that io.Copy allocates no buffer.
func (x *exchange) ReadFrom(r io.Reader) (int64, error) {
	buf := copyBufPool.Get().(*[32 << 10]byte)
	defer copyBufPool.Put(buf)
	return io.CopyBuffer(struct{ io.Writer }{x}, r, buf[:])
}

// CloseNotify implements [net/http.CloseNotifier], which older handlers still use.
func (x *exchange) CloseNotify() <-chan bool {
	disconnected := make(chan bool, 1)
	context.AfterFunc(x.req.Context(), func() { disconnected <- true })
	return disconnected
}
