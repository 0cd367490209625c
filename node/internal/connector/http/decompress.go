package http

import (
	"bufio"
	"compress/flate"
	"compress/gzip"
	"compress/zlib"
	"errors"
	"io"
	"net/http"
	"strings"
)

// decompress decodes the content codings that net/http has not. Some servers use deflate although
// the request accepts only gzip. A range of a compressed body cannot be decoded.
func decompress(r *http.Response) error {
	coding := contentCoding(r.Header)
	if coding != "deflate" && !isGzip(coding) || r.StatusCode == http.StatusPartialContent {
		return nil
	}
	source := bufio.NewReader(r.Body)
	head, err := source.Peek(2)
	var plain io.ReadCloser
	switch {
	case len(head) == 0 && errors.Is(err, io.EOF):
		return nil
	case err != nil:
		return err
	case isGzip(coding):
		plain, err = gzip.NewReader(source)
	case head[0]&0x0f == 8 && (int(head[0])<<8|int(head[1]))%31 == 0: // RFC 1950
		plain, err = zlib.NewReader(source)
	default: // some servers omit the zlib header
		plain = flate.NewReader(source)
	}
	if err != nil {
		return err
	}
	r.Body, r.ContentLength = plain, -1
	r.Header.Del("Content-Encoding")
	r.Header.Del("Content-Length")
	return nil
}

func isGzip(coding string) bool { return coding == "gzip" || coding == "x-gzip" }

// contentCoding returns the Content-Encoding in lowercase, or "" if it leaves the body unchanged.
func contentCoding(h http.Header) string {
	switch coding := strings.ToLower(strings.Join(h["Content-Encoding"], ",")); coding {
	case "identity", "none", "utf-8":
		return ""
	default:
		return coding
	}
}
