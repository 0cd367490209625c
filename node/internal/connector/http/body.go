package http

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path"
	"strings"

	"signalbox.internal/node/internal/connector/common/progress"
	"signalbox.internal/node/service"
)

// The forms in which a service can ask for the response body.
const (
	asText   = "text"
	asBase64 = "base64"
	asBlob   = "blob"
)

// stream sets the body of r from the blob or multipart argument, and compresses it on request.
// release frees the compressed copy.
func (a *arguments) stream(ctx context.Context, blobs *service.Blobs, r *request) (release func(), err error) {
	release = func() {}
	switch {
	case a.Blob != nil:
		r.Stream, err = blobs.Open(*a.Blob)
	case a.Multipart != nil:
		r.Stream, r.ContentType, err = blobs.Multipart(cmp.Or(a.ContentType, r.takeHeader("Content-Type")), *a.Multipart)
	}
	if err != nil || !a.Gzip {
		return release, err
	}
	plain := io.Reader(bytes.NewReader(r.Body))
	if r.Stream != nil {
		plain = r.Stream
	}
	// Compressed once, so that every attempt has the same bytes and a Content-Length.
	packed, err := blobs.Write("", "", func(w io.Writer) error { return service.Gzip(ctx, w, plain) })
	if err != nil {
		return release, err
	}
	r.takeHeader("Content-Encoding")
	r.Header["Content-Encoding"] = "gzip"
	r.Body = nil
	r.Stream, err = blobs.Open(packed)
	return func() { blobs.Release(packed) }, err
}

// takeHeader removes a header of the call, whatever its case, and returns its value.
func (r *request) takeHeader(name string) (value string) {
	for key, v := range r.Header {
		if strings.EqualFold(key, name) {
			value = v
			delete(r.Header, key)
		}
	}
	return value
}

// setStream gives a request a body that each attempt and redirect reads from the start.
func setStream(r *http.Request, body *io.SectionReader) {
	r.ContentLength = body.Size()
	r.GetBody = func() (io.ReadCloser, error) {
		if body.Size() == 0 {
			return http.NoBody, nil
		}
		return io.NopCloser(io.NewSectionReader(body, 0, body.Size())), nil
	}
	r.Body, _ = r.GetBody()
}

// observeUpload counts the reading of a large body as progress, also after a redirect or a login.
// A small one is left as it is, because net/http then sends it together with the headers.
func observeUpload(r *http.Request, timeout *progress.Timeout) {
	const large = 32 << 10
	if r.ContentLength < large {
		return
	}
	reopen := r.GetBody
	r.Body = timeout.Body(r.Body)
	r.GetBody = func() (io.ReadCloser, error) {
		body, err := reopen()
		if err != nil {
			return nil, err
		}
		return timeout.Body(body), nil
	}
}

// fileName returns the name that a response gives its content, or "".
func fileName(r *http.Response) string {
	name := service.FileNameOf(r.Header.Get("Content-Disposition"))
	if last := path.Base(r.Request.URL.Path); name == "" && service.TypeOfName(last) != "" {
		return service.CleanFileName(last)
	}
	return name
}

// spool stores a response body of at most limit bytes as a blob.
func spool(ctx context.Context, r *http.Response, into *service.Blobs, limit int64) (*service.Blob, error) {
	blob, err := into.Write(r.Header.Get("Content-Type"), fileName(r), func(w io.Writer) error {
		n, err := service.Copy(ctx, w, io.LimitReader(r.Body, limit+1))
		if n > limit {
			return errTooLarge
		}
		return err
	})
	if _, ours := errors.AsType[*service.Error](err); err != nil && !ours && !errors.Is(err, errTooLarge) {
		err = fmt.Errorf("the response was interrupted: %w", err)
	}
	if err != nil {
		return nil, err
	}
	return &blob, nil
}
