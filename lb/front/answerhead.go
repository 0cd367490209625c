package front

import (
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/net/http/httpguts"
)

// field is a header field as the handler left it when it wrote the status.
type field struct {
	name   string
	values []string
}

// Fields that the front leaves out of an answer, or writes itself.
type drop uint8

const (
	dropLength drop = 1 << iota
	dropCodings
	dropConnection
	dropType
)

func (d drop) has(name string) bool {
	switch name {
	case "Content-Length":
		return d&dropLength != 0
	case "Transfer-Encoding":
		return d&dropCodings != 0
	case "Connection":
		return d&dropConnection != 0
	case "Content-Type":
		return d&dropType != 0
	}
	return false
}

// takeHeader notes the header as it is now, sorted by name.
func (x *exchange) takeHeader() {
	o := x.c.output()
	o.fields = o.fields[:0]
	for name, values := range x.header {
		if strings.HasPrefix(name, http.TrailerPrefix) {
			x.trailing = true
			continue
		}
		o.fields = append(o.fields, field{name, values})
	}
	slices.SortFunc(o.fields, func(a, b field) int { return strings.Compare(a.name, b.name) })
	x.length = -1
	text := o.get("Content-Length")
	if text == "" {
		return
	}
	if n, err := strconv.ParseInt(text, 10, 64); err == nil && n >= 0 {
		x.length = n
	} else {
		x.c.srv.debug("handler set invalid Content-Length", "path", x.req.URL.Path)
		delete(x.header, "Content-Length")
		o.fields = slices.DeleteFunc(o.fields, func(f field) bool { return f.name == "Content-Length" })
	}
}

// get returns the first value of a field.
func (o *output) get(name string) string {
	for _, f := range o.fields {
		if f.name == name && len(f.values) > 0 {
			return f.values[0]
		}
	}
	return ""
}

func (o *output) has(name string) bool {
	return slices.ContainsFunc(o.fields, func(f field) bool { return f.name == name })
}

// hasBody reports whether answers with a status have a body.
func hasBody(status int) bool {
	return status >= 200 && status != http.StatusNoContent && status != http.StatusNotModified
}

// begin writes the head of the answer. first is the beginning of its body; when the handler
// is done it is all of it.
func (x *exchange) begin(first []byte) {
	x.begun = true
	o, isHead, body := x.c.output(), x.method == http.MethodHead, hasBody(x.status)
	for _, f := range o.fields {
		if f.name == "Trailer" {
			x.announce(f.values)
		}
	}
	coding := o.get("Transfer-Encoding")
	free := coding == "" && !x.trailing && !o.has("Content-Length") // the handler says nothing of the length
	counted := free && x.done && body && (!isHead || len(first) > 0)
	if counted {
		x.length = int64(len(first))
	}
	connection := x.settle(o, body, isHead)
	left := x.frame(coding, body && !isHead)
	if !body {
		left |= dropLength | dropCodings
		if x.status == http.StatusNotModified {
			left |= dropType
		}
	}
	if x.closing && !httpguts.HeaderValuesContainsToken([]string{o.get("Connection")}, "close") && !x.switches(o) {
		left |= dropConnection
		if x.minor > 0 {
			connection = "close"
		}
	}
	x.writeStatus(x.status)
	x.writeFields(left)
	if !o.has("Date") {
		o.now = time.Now()
		x.c.writeString("Date: ", date(o.now), "\r\n")
	}
	if counted {
		x.c.writeString("Content-Length: ")
		x.c.writeInt(x.length, 10)
		x.c.writeString("\r\n")
	}
	if plain := coding == "" && o.get("Content-Encoding") == ""; plain && body && len(first) > 0 && !o.has("Content-Type") {
		x.c.writeString("Content-Type: ", http.DetectContentType(first), "\r\n")
	}
	if connection != "" {
		x.c.writeString("Connection: ", connection, "\r\n")
	}
	if x.chunked {
		x.c.writeString("Transfer-Encoding: chunked\r\n")
	}
	x.c.writeString("\r\n")
}

// settle decides whether the connection stays after the answer, and returns what HTTP/1.0
// must be told of it.
func (x *exchange) settle(o *output, body, isHead bool) string {
	connection := ""
	if x.stays10 && (isHead || x.length >= 0 || !body) {
		if !o.has("Connection") {
			connection = "keep-alive"
		}
	} else if x.minor == 0 {
		x.closing = true
	}
	if o.get("Connection") == "close" || x.c.srv.closing.Load() || x.status == http.StatusSwitchingProtocols {
		x.closing = true
	}
	if !x.closing && !x.duplex && !x.body.skip() {
		x.closing = true // so much is still to come that the connection is not worth it
	}
	return connection
}

// frame decides how the client will know where the body ends, and says which fields of the
// handler would contradict that.
func (x *exchange) frame(coding string, body bool) drop {
	switch {
	case !body:
		return dropCodings
	case x.length >= 0 && (coding == "" || coding == "identity"):
		return dropCodings
	case x.minor == 0 || coding == "identity":
		x.closing = true
		return dropCodings
	}
	x.chunked = true
	if coding == "chunked" || coding == "" {
		return dropLength | dropCodings
	}
	return dropLength
}

// switches reports whether the answer changes the protocol of the connection.
func (x *exchange) switches(o *output) bool {
	return x.status == http.StatusSwitchingProtocols && o.get("Upgrade") != "" && httpguts.HeaderValuesContainsToken(x.header["Connection"], "upgrade")
}

func (x *exchange) writeStatus(status int) {
	x.c.writeString("HTTP/1.")
	x.c.writeInt(int64(x.minor), 10)
	x.c.writeString(" ")
	x.c.writeInt(int64(status), 10)
	if text := http.StatusText(status); text != "" {
		x.c.writeString(" ", text, "\r\n")
		return
	}
	x.c.writeString(" status code ")
	x.c.writeInt(int64(status), 10)
	x.c.writeString("\r\n")
}

// writeFields writes the handler's header but for what is left out.
func (x *exchange) writeFields(left drop) {
	for _, f := range x.c.out.fields {
		if all(f.name, isToken) && !left.has(f.name) {
			x.writeField(f)
		}
	}
}

var oneLine = strings.NewReplacer("\n", " ", "\r", " ")

func (x *exchange) writeField(f field) {
	for _, v := range f.values {
		if !only(v, isText) {
			v = oneLine.Replace(v)
		}
		x.c.writeString(f.name, ": ", strings.Trim(v, " \t\r\n"), "\r\n")
	}
}

// stamp is the text of a second.
type stamp struct {
	second int64
	text   string
}

var lastStamp atomic.Pointer[stamp]

// date formats t for the field Date; within a second it does so once.
func date(t time.Time) string {
	s := lastStamp.Load()
	if s == nil || s.second != t.Unix() {
		s = &stamp{t.Unix(), t.UTC().Format(http.TimeFormat)}
		lastStamp.Store(s)
	}
	return s.text
}
