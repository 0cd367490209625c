package upstream

import (
	"bytes"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"golang.org/x/net/http/httpguts"
)

// responseHead is a parsed status line and header.
type responseHead struct {
	status    int
	header    http.Header // without hop-by-hop fields
	length    int64       // of the body; -1 if chunked
	http10    bool
	mustClose bool     // the connection cannot be reused
	trailer   []string // declared trailer names
	upgrade   string   // protocol in the Upgrade header; empty if none
}

// framing collects the header fields that determine the body length.
type framing struct {
	length  string // Content-Length value; empty if absent
	chunked bool
}

// parseResponseHead parses a status line and header. It stores the fields in h, which must be
// empty.
func parseResponseHead(block []byte, method string, h http.Header) (responseHead, error) {
	lines := bytes.Count(block, []byte{'\n'})
	if lines == 0 {
		return responseHead{}, fmt.Errorf("%w: it starts with an empty line", ErrAnswer)
	}
	first, rest := nextLine(string(block))
	resp := responseHead{header: h}
	err := resp.parseStatus(first)
	if err != nil {
		return resp, err
	}
	var f framing
	var connection []string
	values := make([]string, 0, lines) // one allocation for all values
	for rest != "" {
		var line, name, value string
		line, rest = nextLine(rest)
		if name, value, err = parseField(line); err != nil {
			return resp, err
		}
		switch {
		case name == "Connection":
			connection = append(connection, value)
		case name == "Content-Length" || name == "Transfer-Encoding":
			err = f.add(name, value)
		case name == "Upgrade":
			resp.upgrade = value
		case name == "Trailer":
			resp.trailer = append(resp.trailer, declaredTrailers(value)...)
		case isHopByHop(name):
		case h[name] != nil:
			h[name] = append(h[name], value)
		default:
			values = append(values, value)
			h[name] = values[len(values)-1 : len(values) : len(values)]
		}
		if err != nil {
			return resp, err
		}
	}
	resp.applyConnection(connection)
	return resp, resp.setBodyLength(f, method, values)
}

// parseStatus parses a line such as "HTTP/1.1 200 OK". The reason phrase is dropped.
func (resp *responseHead) parseStatus(line string) error {
	version, rest, _ := strings.Cut(line, " ")
	code, _, _ := strings.Cut(rest, " ")
	n, err := strconv.ParseUint(code, 10, 16)
	known := version == "HTTP/1.1" || version == "HTTP/1.0"
	proper := err == nil && len(code) == 3 && n >= 100
	if !known || !proper || !httpguts.ValidHeaderFieldValue(line) {
		return fmt.Errorf("%w: it starts with %.40q", ErrAnswer, line)
	}
	resp.status, resp.http10 = int(n), version == "HTTP/1.0"
	resp.mustClose = resp.http10
	return nil
}

// applyConnection applies the Connection header and removes the fields that it names.
func (resp *responseHead) applyConnection(connection []string) {
	for _, line := range connection {
		for name := range strings.SplitSeq(line, ",") {
			delete(resp.header, http.CanonicalHeaderKey(strings.Trim(name, " \t")))
		}
	}
	resp.mustClose = resp.mustClose || httpguts.HeaderValuesContainsToken(connection, "close")
	if !httpguts.HeaderValuesContainsToken(connection, "upgrade") {
		resp.upgrade = ""
	}
}

// add records a Content-Length or Transfer-Encoding field. Identical lengths count as one.
func (f *framing) add(name, value string) error {
	if name == "Transfer-Encoding" {
		isToken := httpguts.ValidHeaderFieldName(value) // stops the Kelvin sign from folding to k
		if f.chunked || !isToken || !strings.EqualFold(value, "chunked") {
			return fmt.Errorf("%w: unsupported Transfer-Encoding %.40q", ErrAnswer, value)
		}
		f.chunked = true
		return nil
	}
	number := value != "" && len(value) <= 18 && strings.Trim(value, "0123456789") == ""
	if !number || (f.length != "" && f.length != value) {
		return fmt.Errorf("%w: invalid Content-Length %.40q", ErrAnswer, value)
	}
	f.length = value
	return nil
}

// setBodyLength sets resp.length from the status, the request method and the framing headers f. To
// avoid an allocation, it stores the Content-Length header value in the spare capacity of values.
func (resp *responseHead) setBodyLength(f framing, method string, values []string) error {
	length := append(values, f.length)[len(values):]
	noBody := resp.status < 200 || resp.status == http.StatusNoContent
	switch {
	case f.chunked && f.length != "":
		return fmt.Errorf("%w: it has both Content-Length and Transfer-Encoding", ErrAnswer)
	case f.chunked && resp.http10:
		return fmt.Errorf("%w: HTTP/1.0 does not support chunked encoding", ErrAnswer)
	case noBody:
		// The server may send a body anyway, which must not be read as the next response.
		resp.mustClose = resp.mustClose || f.chunked || strings.Trim(f.length, "0") != ""
	case method == http.MethodHead || resp.status == http.StatusNotModified:
		if f.length != "" {
			resp.header["Content-Length"] = length
		}
	case f.chunked:
		resp.length = -1
	case f.length == "":
		return fmt.Errorf("%w: the body length is not specified", ErrAnswer)
	default:
		resp.length, _ = strconv.ParseInt(f.length, 10, 64) // at most 18 digits
		resp.header["Content-Length"] = length
	}
	return nil
}

// declaredTrailers returns the names in a Trailer value that are allowed as trailers.
func declaredTrailers(line string) []string {
	var names []string
	for name := range strings.SplitSeq(line, ",") {
		if name, ok := canonicalName(strings.Trim(name, " \t")); ok && !isForbiddenTrailer(name) {
			names = append(names, name)
		}
	}
	return names
}
