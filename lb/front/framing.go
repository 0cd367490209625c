package front

import (
	"net/http"
	"strconv"
	"strings"
)

// chunked is the length of a body that says itself where it ends.
const chunked = -1

// framing says how long the body of a request is, by the one rule that all servers share.
// In the header it leaves what a handler of net/http finds there.
func framing(minor int, h http.Header) (int64, *fault) {
	codings, coded := h["Transfer-Encoding"]
	lengths, counted := h["Content-Length"]
	switch {
	case coded && counted:
		return 0, faultBoth
	case coded && minor == 0:
		return 0, faultCodings
	case coded:
		delete(h, "Transfer-Encoding")
		return chunked, checkCodings(codings)
	case !counted:
		return 0, nil
	}
	length, f := parseLength(lengths)
	if f != nil {
		return 0, f
	}
	h["Content-Length"] = lengths[:1]
	if lengths[0][0] == '0' && len(lengths[0]) > 1 {
		h["Content-Length"] = []string{strconv.FormatInt(length, 10)}
	}
	return length, nil
}

// isBare reports whether requests with a method usually have no body.
func isBare(method string) bool {
	return method == http.MethodGet || method == http.MethodHead || method == http.MethodDelete
}

// checkCodings takes chunked, once and alone.
func checkCodings(fields []string) *fault {
	if len(fields) == 1 && all(fields[0], isToken) && strings.EqualFold(fields[0], "chunked") { // a token: the sign for Kelvin is no k
		return nil
	}
	codings := strings.Split(strings.ToLower(strings.Join(fields, ",")), ",")
	for i, c := range codings {
		c = strings.Trim(c, " \t")
		if !all(c, isToken) || c == "chunked" && i < len(codings)-1 {
			return faultCodings
		}
	}
	return faultCoding
}

// parseLength reads Content-Length: digits only. Several lines must say the same.
func parseLength(fields []string) (int64, *fault) {
	for _, again := range fields[1:] {
		if again != fields[0] {
			return 0, faultLength
		}
	}
	n, err := strconv.ParseInt(fields[0], 10, 64)
	if err != nil || !all(fields[0], isDigit) {
		return 0, faultLength
	}
	return n, nil
}
