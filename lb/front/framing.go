package front

import (
	"net/http"
	"strconv"
	"strings"
)

// chunkedLength is the ContentLength value that marks a chunked body.
const chunkedLength = -1

// bodyLength returns the length of a request body, or chunkedLength. It rejects Content-Length and
// Transfer-Encoding headers that servers could interpret differently, and normalizes those headers
// in h as net/http does. protoMinor is 0 for HTTP/1.0 and 1 for HTTP/1.1.
func bodyLength(protoMinor int, h http.Header) (int64, *requestError) {
	codings, hasEncoding := h["Transfer-Encoding"]
	lengths, hasLength := h["Content-Length"]
	switch {
	case hasEncoding && hasLength:
		return 0, errLengthAndEncoding
	case hasEncoding && protoMinor == 0:
		return 0, errInvalidEncoding
	case hasEncoding:
		delete(h, "Transfer-Encoding")
		return chunkedLength, checkTransferEncoding(codings)
	case !hasLength:
		return 0, nil
	}
	length, reqErr := parseContentLength(lengths)
	if reqErr != nil {
		return 0, reqErr
	}
	h["Content-Length"] = lengths[:1]
	if lengths[0][0] == '0' && len(lengths[0]) > 1 {
		h["Content-Length"] = []string{strconv.FormatInt(length, 10)}
	}
	return length, nil
}

// usuallyLacksBody reports whether requests with this method normally have no body.
func usuallyLacksBody(method string) bool {
	return method == http.MethodGet || method == http.MethodHead || method == http.MethodDelete
}

// checkTransferEncoding returns an error unless the Transfer-Encoding values are exactly one
// "chunked".
func checkTransferEncoding(values []string) *requestError {
	if len(values) == 1 && allInClass(values[0], classToken) && strings.EqualFold(values[0], "chunked") { // the token check stops the Kelvin sign from folding to k
		return nil
	}
	codings := strings.Split(strings.ToLower(strings.Join(values, ",")), ",")
	for i, c := range codings {
		c = strings.Trim(c, " \t")
		if !allInClass(c, classToken) || c == "chunked" && i < len(codings)-1 {
			return errInvalidEncoding
		}
	}
	return errUnsupportedEncoding
}

// parseContentLength parses Content-Length, which must be digits only. Repeated values must be identical.
func parseContentLength(values []string) (int64, *requestError) {
	for _, other := range values[1:] {
		if other != values[0] {
			return 0, errContentLength
		}
	}
	n, err := strconv.ParseInt(values[0], 10, 64)
	if err != nil || !allInClass(values[0], classDigit) {
		return 0, errContentLength
	}
	return n, nil
}
