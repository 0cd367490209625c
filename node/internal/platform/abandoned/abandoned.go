// Package abandoned prevents a delayed HTTP/1 request from running after its client has disconnected.
//
// net/http watches an HTTP/1 connection only after the request's body has been read, and then in
// another goroutine. A handler that was delayed before reading can therefore finish before its
// context is canceled, and overwrite what the client has changed since its timeout.
package abandoned

import (
	"context"
	"errors"
	"io"
	"net/http"
	"time"

	"signalbox.internal/odb/backoff"
)

const (
	delayedAfter = 250 * time.Millisecond // from the arrival of a request to the end of its body
	detectWithin = 100 * time.Millisecond // for net/http to notice a closed connection
)

// Guard makes the last read of a delayed request's body fail if the client has disconnected.
// That read takes up to 100 ms longer; requests without a delay are not affected.
func Guard(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ProtoMajor == 1 && r.Body != http.NoBody {
			r = r.WithContext(r.Context()) // the server inspects the body of the original
			r.Body = &body{ReadCloser: r.Body, ctx: r.Context(), arrived: time.Now()}
		}
		h.ServeHTTP(w, r)
	})
}

type body struct {
	io.ReadCloser
	ctx     context.Context
	arrived time.Time
	ended   bool // a read has returned io.EOF, so later ones do not wait
}

func (b *body) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if b.ended || !errors.Is(err, io.EOF) {
		return n, err
	}
	if time.Since(b.arrived) >= delayedAfter {
		backoff.Sleep(b.ctx, detectWithin)
		if err := b.ctx.Err(); err != nil {
			return 0, err
		}
	}
	b.ended = true
	return n, err
}
