package http

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"io"
	"net/http"
	"path"
	"strings"

	"signalbox.internal/node/internal/mediatype"
)

// retainGzipFile removes a Content-Encoding that only describes a stored gzip file, so that the file is not decompressed.
// One that was compressed a second time, as RFC 9110, 8.4 defines the header, is decompressed once.
func retainGzipFile(r *http.Response) {
	if r.StatusCode != http.StatusOK || !isGzip(contentCoding(r.Header)) || !announcesGzipFile(r) {
		return
	}
	body := bufio.NewReader(r.Body)
	start, err := body.Peek(body.Size())
	r.Body = io.NopCloser(body)      // the caller closes the original
	if err != nil && err != io.EOF { //nolint:errorlint // the decompressor reports any other as an interruption
		return
	}
	if !containsGzip(start) {
		r.Header.Del("Content-Encoding")
		r.Header.Set("Content-Type", "application/gzip")
	}
}

// announcesGzipFile reports whether the type or name of a response is that of a gzip file. The name proves nothing for
// what may be an error document that was compressed for this request.
func announcesGzipFile(r *http.Response) bool {
	kind, _ := mediatype.Parse(r.Header.Get("Content-Type"))
	if kind == "application/gzip" || kind == "application/x-gzip" {
		return true
	}
	name := strings.ToLower(cmp.Or(fileName(r), path.Base(r.Request.URL.Path)))
	isNegotiated := strings.Contains(strings.ToLower(strings.Join(r.Header["Vary"], ",")), "accept-encoding")
	for _, format := range []string{"html", "json", "xml"} {
		if strings.HasSuffix(kind, format) && !strings.Contains(name, "."+format) {
			return false
		}
	}
	return !isNegotiated && (path.Ext(name) == ".gz" || path.Ext(name) == ".tgz")
}

// containsGzip reports whether the start of a gzip stream decompresses to another one.
func containsGzip(start []byte) bool {
	outer, err := gzip.NewReader(bytes.NewReader(start))
	if err != nil {
		return false
	}
	_, err = gzip.NewReader(outer)
	return err == nil
}
