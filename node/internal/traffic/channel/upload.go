package channel

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"
	"time"

	"signalbox.internal/node/internal/platform/problem"
	"signalbox.internal/node/service"
)

// inputBlob streams the request body to the spool as a blob, and uses the blob's handle as the
// service's input.
func (x *exchange) inputBlob() *problem.Doc {
	return x.streamUpload(func(body io.Reader) (*problem.Doc, error) {
		blob, err := x.spool(body, x.r.Header.Get("Content-Type"), service.FileNameOf(x.r.Header.Get("Content-Disposition")))
		if err == nil {
			x.call.Input, err = json.Marshal(blob)
		}
		return nil, err
	})
}

// streamUpload passes the request body to read, which streams it to the spool instead of memory.
// The body's size is therefore limited only by max_body and the spool's capacity. A body whose
// announced size does not fit is rejected before 100 Continue is sent.
func (x *exchange) streamUpload(read func(body io.Reader) (*problem.Doc, error)) *problem.Doc {
	limit := x.e.maxBody
	if p := x.checkBody(limit); p != nil {
		return p
	}
	if err := x.call.Blobs.Fits(x.r.ContentLength); err != nil {
		return x.bodyProblem(err, limit)
	}
	limited := hasBody(x.r) && x.readBy(x.start.Add(x.e.timeout))
	source, _ := x.openBody(limit)
	body := &meteredReader{source: x.capture.tee(source), limit: -1}
	p, err := read(body)
	x.in = body.count
	switch {
	case err != nil:
		return x.bodyProblem(err, limit)
	case limited && p == nil: // otherwise the deadline would cancel the request while the service runs
		x.readBy(time.Time{})
	}
	return p
}

// spool stores content as a blob of this request. A media type longer than 255 bytes is dropped.
func (x *exchange) spool(content io.Reader, mediaType, name string) (service.Blob, error) {
	const longestType = 255
	if len(mediaType) > longestType {
		mediaType = ""
	}
	return x.call.Blobs.Write(strings.Clone(mediaType), name, func(w io.Writer) error {
		_, err := service.Copy(x.r.Context(), w, content)
		return err
	})
}

// spoolProblem logs why a request body could not be stored, and returns a problem that does not
// reveal the cause to the client.
func (x *exchange) spoolProblem(err *service.Error) *problem.Doc {
	if x.e.mayWarn(x.m.now()) {
		x.m.log.Warn("cannot store request body", "channel", x.e.name, "cid", x.call.CID, "announced", x.r.ContentLength, "error", err)
	}
	p := &problem.Doc{Status: err.HTTPStatus(), Code: err.Code, Detail: noSpaceDetail, RetryAfter: spoolRetryAfter}
	x.traceError(p, err.Message)
	return p
}

const (
	// noSpaceDetail is the error detail that a client gets when the node's disk has no space for its upload.
	noSpaceDetail = "the node has no space for the data of this request; try again later"
	// spoolRetryAfter is the Retry-After value for a request that is rejected because the spool or the SOAP
	// nonce cache is full.
	spoolRetryAfter = 5 * time.Second
)

// errReadLimit is the error of a meteredReader that has reached its limit.
var errReadLimit = errors.New("read budget exhausted")

// meteredReader counts the bytes read from source, and fails with errReadLimit once the count reaches
// limit.
type meteredReader struct {
	source io.Reader
	count  int64
	limit  int64 // the count at which reading fails; negative means never
	err    error // the first failure of source, which parsers may replace with their own
}

// Read implements [io.Reader].
func (m *meteredReader) Read(p []byte) (int, error) {
	if m.limit >= 0 && m.count >= m.limit {
		m.err = errReadLimit
		return 0, m.err
	}
	n, err := m.source.Read(p)
	m.count += int64(n)
	if err != nil && !errors.Is(err, io.EOF) && m.err == nil {
		m.err = err
	}
	return n, err
}

// malformed returns a 400 problem for an invalid request body.
func malformed(detail string) *problem.Doc {
	return &problem.Doc{Status: http.StatusBadRequest, Code: codeBody, Detail: detail}
}
