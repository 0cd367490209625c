package lb

import (
	"io"
	"net/http"
)

// maxReplayBody is the size of the largest request body that is buffered for retries. lb/upstream
// sends a body up to this size immediately, but a larger body only after "100 Continue", so a
// larger body is still unread if the node rejects the request.
const maxReplayBody = 24 << 10

// replayBody buffers a small request body so that it can be read again.
type replayBody struct {
	io.Closer
	source io.Reader // the original body
	buf    []byte    // everything read from source so far
	offset int       // of the next read in buf
}

// makeReplayable wraps r.Body in a replayBody. It returns nil if the body is empty, too large or
// of unknown length.
func makeReplayable(r *http.Request) *replayBody {
	if r.ContentLength <= 0 || r.ContentLength > maxReplayBody {
		return nil
	}
	p := &replayBody{Closer: r.Body, source: r.Body}
	r.Body = p
	return p
}

// rewind restarts the body from its beginning. It does nothing if r is nil.
func (r *replayBody) rewind() {
	if r != nil {
		r.offset = 0
	}
}

// Read implements io.Reader.
func (r *replayBody) Read(b []byte) (int, error) {
	if r.offset < len(r.buf) {
		n := copy(b, r.buf[r.offset:])
		r.offset += n
		return n, nil
	}
	n, err := r.source.Read(b)
	r.buf = append(r.buf, b[:n]...)
	r.offset = len(r.buf)
	return n, err
}
