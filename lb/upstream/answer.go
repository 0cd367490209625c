package upstream

import (
	"bytes"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"golang.org/x/net/http/httpguts"
)

// answer is what the first part of an answer says.
type answer struct {
	status  int
	header  http.Header // without what concerns the connection, and without framing
	length  int64       // of the body; -1: it comes in chunks
	old     bool        // HTTP/1.0
	last    bool        // the connection cannot be used again
	trailer []string    // announced fields after the body
	upgrade string
}

// framing is what a header says of the body's length.
type framing struct {
	length  string
	chunked bool
}

// parseAnswer reads the first line and the header. The header goes into h, which is empty.
func parseAnswer(block []byte, method string, h http.Header) (answer, error) {
	lines := bytes.Count(block, []byte{'\n'})
	if lines == 0 {
		return answer{}, fmt.Errorf("%w: it starts with an empty line", ErrAnswer)
	}
	first, rest := nextLine(string(block))
	a := answer{header: h}
	err := a.parseStatus(first)
	if err != nil {
		return a, err
	}
	var f framing
	var connection []string
	values := make([]string, 0, lines) // one piece of memory for all fields
	for rest != "" {
		var line, name, value string
		line, rest = nextLine(rest)
		if name, value, err = parseField(line); err != nil {
			return a, err
		}
		switch {
		case name == "Connection":
			connection = append(connection, value)
		case name == "Content-Length" || name == "Transfer-Encoding":
			err = f.add(name, value)
		case name == "Upgrade":
			a.upgrade = value
		case name == "Trailer":
			a.trailer = append(a.trailer, announced(value)...)
		case hopByHop(name):
		case h[name] != nil:
			h[name] = append(h[name], value)
		default:
			values = append(values, value)
			h[name] = values[len(values)-1 : len(values) : len(values)]
		}
		if err != nil {
			return a, err
		}
	}
	a.obey(connection)
	return a, a.frame(f, method, values)
}

// parseStatus reads "HTTP/1.1 200 OK". The words are not passed on.
func (a *answer) parseStatus(line string) error {
	version, rest, _ := strings.Cut(line, " ")
	code, _, _ := strings.Cut(rest, " ")
	n, err := strconv.ParseUint(code, 10, 16)
	known := version == "HTTP/1.1" || version == "HTTP/1.0"
	proper := err == nil && len(code) == 3 && n >= 100
	if !known || !proper || !httpguts.ValidHeaderFieldValue(line) {
		return fmt.Errorf("%w: it starts with %.40q", ErrAnswer, line)
	}
	a.status, a.old = int(n), version == "HTTP/1.0"
	a.last = a.old
	return nil
}

// obey does what the lines of Connection say.
func (a *answer) obey(connection []string) {
	for _, line := range connection {
		for name := range strings.SplitSeq(line, ",") {
			delete(a.header, http.CanonicalHeaderKey(strings.Trim(name, " \t")))
		}
	}
	a.last = a.last || httpguts.HeaderValuesContainsToken(connection, "close")
	if !httpguts.HeaderValuesContainsToken(connection, "upgrade") {
		a.upgrade = ""
	}
}

// add takes a line that says how long the body is. Two that say the same are one.
func (f *framing) add(name, value string) error {
	if name == "Transfer-Encoding" {
		isToken := httpguts.ValidHeaderFieldName(value) // the sign for Kelvin is no k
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

// frame finds out how long the body is. There is room in values for that.
func (a *answer) frame(f framing, method string, values []string) error {
	length := append(values, f.length)[len(values):]
	none := a.status < 200 || a.status == http.StatusNoContent
	switch {
	case f.chunked && f.length != "":
		return fmt.Errorf("%w: it has both Content-Length and Transfer-Encoding", ErrAnswer)
	case f.chunked && a.old:
		return fmt.Errorf("%w: HTTP/1.0 does not support chunked encoding", ErrAnswer)
	case none:
		// The server may think that a body follows; nobody will read it as an answer.
		a.last = a.last || f.chunked || strings.Trim(f.length, "0") != ""
	case method == http.MethodHead || a.status == http.StatusNotModified:
		if f.length != "" {
			a.header["Content-Length"] = length
		}
	case f.chunked:
		a.length = -1
	case f.length == "":
		return fmt.Errorf("%w: the body length is not specified", ErrAnswer)
	default:
		a.length, _ = strconv.ParseInt(f.length, 10, 64) // at most 18 digits
		a.header["Content-Length"] = length
	}
	return nil
}

// announced returns which fields of a Trailer line may come after the body.
func announced(line string) []string {
	var names []string
	for name := range strings.SplitSeq(line, ",") {
		if name, ok := canonical(strings.Trim(name, " \t")); ok && !noTrailer(name) {
			names = append(names, name)
		}
	}
	return names
}
