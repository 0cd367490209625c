package endpoint

import (
	"io"
	"net/http"
	"time"
)

// stallTimeout is how long a client may stop sending or receiving during a long transfer.
const stallTimeout = time.Minute

// Upload wraps the binary body of a request. It enforces the route's size limit, and fails when the
// client stalls, so that the client cannot hold a lock for the route's whole timeout.
func (c *Call) Upload(body io.Reader) io.Reader {
	return upload{c.Writer, http.MaxBytesReader(c.Writer, io.NopCloser(body), c.Route.MaxBody)}
}

type upload struct {
	response http.ResponseWriter
	body     io.Reader
}

// Read implements io.Reader.
func (u upload) Read(b []byte) (int, error) {
	_ = http.NewResponseController(u.response).SetReadDeadline(time.Now().Add(stallTimeout))
	return u.body.Read(b)
}

// WriteChunk writes the next part of a long response. It fails when the client stalls.
func (c *Call) WriteChunk(b []byte) (int, error) {
	_ = http.NewResponseController(c.Writer).SetWriteDeadline(time.Now().Add(stallTimeout))
	return c.Writer.Write(b)
}
