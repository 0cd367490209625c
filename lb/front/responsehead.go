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

// field is a response header field, as it was when the handler wrote the status.
type field struct {
	name   string
	values []string
}

// omitMask is a bit set of response header fields for which the server ignores the handler's value,
// because it omits the field or writes its own.
type omitMask uint8

// The bits of an [omitMask], one for each header field that the server may omit.
const (
	omitLength omitMask = 1 << iota
	omitTransferEncoding
	omitConnection
	omitContentType
)

// has reports whether the set contains the header field with the given name.
func (m omitMask) has(name string) bool {
	switch name {
	case "Content-Length":
		return m&omitLength != 0
	case "Transfer-Encoding":
		return m&omitTransferEncoding != 0
	case "Connection":
		return m&omitConnection != 0
	case "Content-Type":
		return m&omitContentType != 0
	}
	return false
}

// snapshotHeader copies the current header, sorted by name, and parses its Content-Length.
func (x *exchange) snapshotHeader() {
	o := x.c.output()
	o.fields = o.fields[:0]
	for name, values := range x.header {
		if strings.HasPrefix(name, http.TrailerPrefix) {
			x.hasTrailers = true
			continue
		}
		o.fields = append(o.fields, field{name, values})
	}
	slices.SortFunc(o.fields, func(a, b field) int { return strings.Compare(a.name, b.name) })
	x.length = -1
	text := o.headerValue("Content-Length")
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

// headerValue returns the first value of the named response header field, or "".
func (o *output) headerValue(name string) string {
	for _, f := range o.fields {
		if f.name == name && len(f.values) > 0 {
			return f.values[0]
		}
	}
	return ""
}

// hasHeader reports whether the response header contains the named field.
func (o *output) hasHeader(name string) bool {
	return slices.ContainsFunc(o.fields, func(f field) bool { return f.name == name })
}

// statusAllowsBody reports whether a response with this status may have a body.
func statusAllowsBody(status int) bool {
	return status >= 200 && status != http.StatusNoContent && status != http.StatusNotModified
}

// writeHead writes the status line and header. bodyPrefix is the start of the body, or all of it if the
// handler has returned; it only determines Content-Type and Content-Length and is not written.
func (x *exchange) writeHead(bodyPrefix []byte) {
	x.headWritten = true
	o, isHead, bodyAllowed := x.c.output(), x.method == http.MethodHead, statusAllowsBody(x.status)
	for _, f := range o.fields {
		if f.name == "Trailer" {
			x.declareResponseTrailers(f.values)
		}
	}
	coding := o.headerValue("Transfer-Encoding")
	unframed := coding == "" && !x.hasTrailers && !o.hasHeader("Content-Length") // the handler chose no framing
	autoLength := unframed && x.handlerDone && bodyAllowed && (!isHead || len(bodyPrefix) > 0)
	if autoLength {
		x.length = int64(len(bodyPrefix))
	}
	connection := x.decideKeepAlive(o, bodyAllowed, isHead)
	omit := x.chooseFraming(coding, bodyAllowed && !isHead)
	if !bodyAllowed {
		omit |= omitLength | omitTransferEncoding
		if x.status == http.StatusNotModified {
			omit |= omitContentType
		}
	}
	if x.closing && !httpguts.HeaderValuesContainsToken([]string{o.headerValue("Connection")}, "close") && !x.isProtocolSwitch(o) {
		omit |= omitConnection
		if x.minor > 0 {
			connection = "close"
		}
	}
	x.writeStatusLine(x.status)
	x.writeFields(omit)
	if !o.hasHeader("Date") {
		o.headTime = time.Now()
		x.c.writeString("Date: ", formatDate(o.headTime), "\r\n")
	}
	if autoLength {
		x.c.writeString("Content-Length: ")
		x.c.writeInt(x.length, 10)
		x.c.writeString("\r\n")
	}
	if plain := coding == "" && o.headerValue("Content-Encoding") == ""; plain && bodyAllowed && len(bodyPrefix) > 0 && !o.hasHeader("Content-Type") {
		x.c.writeString("Content-Type: ", http.DetectContentType(bodyPrefix), "\r\n")
	}
	if connection != "" {
		x.c.writeString("Connection: ", connection, "\r\n")
	}
	if x.chunked {
		x.c.writeString("Transfer-Encoding: chunked\r\n")
	}
	x.c.writeString("\r\n")
}

// decideKeepAlive sets x.closing if the connection cannot stay open after the response. It returns the
// Connection value that an HTTP/1.0 client needs, if any. bodyAllowed means that the status permits a
// body.
func (x *exchange) decideKeepAlive(o *output, bodyAllowed, isHead bool) string {
	connection := ""
	if x.keepAlive10 && (isHead || x.length >= 0 || !bodyAllowed) {
		if !o.hasHeader("Connection") {
			connection = "keep-alive"
		}
	} else if x.minor == 0 {
		x.closing = true
	}
	if o.headerValue("Connection") == "close" || x.c.srv.closing.Load() || x.status == http.StatusSwitchingProtocols {
		x.closing = true
	}
	if !x.closing && !x.duplex && !x.body.discard() {
		x.closing = true // too much unread body to discard
	}
	return connection
}

// chooseFraming decides whether the response body is delimited by Content-Length, by chunked encoding or
// by closing the connection. transferEncoding is the handler's value of that header. It returns the
// header fields to omit because they would contradict the choice.
func (x *exchange) chooseFraming(transferEncoding string, sendsBody bool) omitMask {
	switch {
	case !sendsBody:
		return omitTransferEncoding
	case x.length >= 0 && (transferEncoding == "" || transferEncoding == "identity"):
		return omitTransferEncoding
	case x.minor == 0 || transferEncoding == "identity":
		x.closing = true
		return omitTransferEncoding
	}
	x.chunked = true
	if transferEncoding == "chunked" || transferEncoding == "" {
		return omitLength | omitTransferEncoding
	}
	return omitLength
}

// isProtocolSwitch reports whether the response upgrades the connection to another protocol.
func (x *exchange) isProtocolSwitch(o *output) bool {
	return x.status == http.StatusSwitchingProtocols && o.headerValue("Upgrade") != "" && httpguts.HeaderValuesContainsToken(x.header["Connection"], "upgrade")
}

func (x *exchange) writeStatusLine(status int) {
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

// writeFields writes the handler's header, except for the fields in omit.
func (x *exchange) writeFields(omit omitMask) {
	for _, f := range x.c.out.fields {
		if allInClass(f.name, classToken) && !omit.has(f.name) {
			x.writeField(f)
		}
	}
}

// newlineToSpace replaces CR and LF in header values, which would otherwise end the header line.
var newlineToSpace = strings.NewReplacer("\n", " ", "\r", " ")

// writeField writes one header line for each value of f, replacing newlines with spaces.
func (x *exchange) writeField(f field) {
	for _, v := range f.values {
		if !emptyOrInClass(v, classFieldValue) {
			v = newlineToSpace.Replace(v)
		}
		x.c.writeString(f.name, ": ", strings.Trim(v, " \t\r\n"), "\r\n")
	}
}

// cachedDate is the formatted Date header value for one particular second.
type cachedDate struct {
	second int64
	text   string
}

// lastDate caches the most recently formatted Date header value.
var lastDate atomic.Pointer[cachedDate]

// formatDate formats t for the Date header, caching the result per second.
func formatDate(t time.Time) string {
	s := lastDate.Load()
	if s == nil || s.second != t.Unix() {
		s = &cachedDate{t.Unix(), t.UTC().Format(http.TimeFormat)}
		lastDate.Store(s)
	}
	return s.text
}
