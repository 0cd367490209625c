package channel

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strconv"
	"time"

	"signalbox.internal/node/internal/platform/problem"
	"signalbox.internal/node/service"
)

// sendBlob streams a blob as the response. If the blob cannot be read to its end, the connection
// is aborted, so that the client never mistakes a partial body for a complete one.
func (x *exchange) sendBlob(ctx context.Context, status int, blob service.Blob) {
	body, err := x.call.Blobs.Open(blob)
	if err != nil {
		x.badAnswer(ctx, service.AsError(err).Message)
		return
	}
	h := x.w.Header()
	h["X-Content-Type-Options"] = []string{"nosniff"} // the bytes often come from another user
	compress := x.negotiateGzip(status, body.Size())
	if !compress {
		h["Content-Length"] = []string{strconv.FormatInt(body.Size(), 10)}
	}
	x.status = status
	x.w.WriteHeader(status)
	if x.r.Method == http.MethodHead {
		return
	}
	err = x.writeLarge(body.Size(), func() (err error) {
		if compress {
			return service.Gzip(ctx, countingWriter{x.w, &x.out}, body)
		}
		x.out, err = service.Copy(ctx, x.w, body)
		return err
	})
	if err == nil {
		return
	}
	if e, ok := errors.AsType[*service.Error](err); ok {
		x.m.log.ErrorContext(ctx, "cannot send service response", "channel", x.e.name, "service", x.call.Service, "cid", x.call.CID, "reason", e.Error())
		x.status = http.StatusInternalServerError
		x.traceError(&problem.Doc{Status: x.status, Code: e.Code}, "the response was aborted: "+e.Message)
	}
	panic(http.ErrAbortHandler)
}

// writeLarge calls write, which sends a response body of size bytes, under a write deadline that
// grows with size.
func (x *exchange) writeLarge(size int64, write func() error) error {
	control := http.NewResponseController(x.w)
	timeout := answerPatient + time.Duration(size/answerRate)*time.Second
	limited := control.SetWriteDeadline(x.m.now().Add(timeout)) == nil
	err := write()
	if err == nil {
		if err = control.Flush(); errors.Is(err, http.ErrNotSupported) {
			err = nil
		}
	}
	if limited && err == nil {
		_ = control.SetWriteDeadline(time.Time{}) // the connection may serve another request
	}
	return err
}

// countingWriter is an [io.Writer] that adds the number of bytes written to *count.
type countingWriter struct {
	to    io.Writer
	count *int64
}

// Write implements [io.Writer].
func (c countingWriter) Write(p []byte) (int, error) {
	n, err := c.to.Write(p)
	*c.count += int64(n)
	return n, err
}
