package channel

import (
	"bytes"
	"context"
	"net/http"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/internal/platform/problem"
	"signalbox.internal/node/library"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/service"
)

// Answers from this size on get a time in which the client must take them: so much
// for the first byte, and so many bytes a second.
const (
	largeAnswer   = 32 << 10
	answerPatient = 30 * time.Second
	answerRate    = 10 << 10
)

var (
	jsonType    = []string{"application/json"}
	xmlType     = []string{"application/xml; charset=utf-8"}
	textXMLType = []string{"text/xml; charset=utf-8"}
	bytesType   = []string{"application/octet-stream"}
	varyAccept  = []string{"Accept"}
)

// answer writes what the service answered: raw bytes as they are, else its JSON in
// the format that was negotiated.
func (x *exchange) answer(ctx context.Context, out []byte) {
	reply := &x.call.Reply
	status := reply.Status
	if status == 0 {
		status = x.e.spec.Status
	}
	if status < http.StatusOK || status > 599 {
		x.badAnswer(ctx, "status "+strconv.Itoa(status))
		return
	}
	contentType, own := jsonType, reply.Raw != nil || reply.Blob != nil
	h := x.w.Header()
	if x.e.spec.Answer == answerAuto {
		if h["Vary"] == nil {
			h["Vary"] = varyAccept
		} else {
			h["Vary"] = append(h["Vary"], varyAccept...)
		}
	}
	switch {
	case own:
		out, contentType = reply.Raw, bytesType
		if reply.ContentType != "" {
			contentType = []string{reply.ContentType}
		}
	case x.unacceptable(status):
		x.fail(x.notAcceptable())
		return
	case x.written() != formatJSON:
		var err error
		if out, err = toXML(out, x.e.xmlOut); err != nil {
			x.badAnswer(ctx, "XML: "+err.Error())
			return
		}
		contentType = xmlType
		if x.format == formatTextXML {
			contentType = textXMLType
		}
	}
	if own || x.e.headers["Content-Type"] == nil {
		h["Content-Type"] = contentType
	}
	for name, values := range reply.Header {
		if name = http.CanonicalHeaderKey(name); !isReservedHeader(name) {
			h[name] = values
		}
	}
	if kind := h.Get("Content-Type"); !own && otherCharset(kind) {
		var err error
		if out, err = charset.Typed(kind, out); err != nil {
			x.badAnswer(ctx, kind+": "+err.Error())
			return
		}
	}
	x.send(ctx, status, out)
}

// otherCharset reports whether a type that the channel or the service chose declares
// another character set than ours.
func otherCharset(kind string) bool {
	kind = strings.ToLower(kind)
	return strings.Contains(kind, "charset") && !strings.Contains(kind, "utf-8")
}

// send writes the status and the body: the reply's blob if it has one, otherwise body.
func (x *exchange) send(ctx context.Context, status int, body []byte) {
	bodiless := status == http.StatusNoContent || status == http.StatusNotModified
	if blob := x.call.Reply.Blob; blob != nil && !bodiless {
		x.sendBlob(ctx, status, *blob)
		return
	}
	x.status = status
	if x.noted != nil {
		x.noted.Out = int64(len(body))
	}
	if bodiless {
		x.w.Header().Del("Content-Type")
		x.w.WriteHeader(status)
		return
	}
	if x.negotiateGzip(status, int64(len(body))) {
		var packed bytes.Buffer
		_ = service.Gzip(context.WithoutCancel(ctx), &packed, bytes.NewReader(body)) // cannot fail in memory
		body = packed.Bytes()
	}
	if len(body) >= 2048 || x.r.Method == http.MethodHead { // shorter ones net/http counts itself
		x.w.Header()["Content-Length"] = []string{strconv.Itoa(len(body))}
	}
	x.w.WriteHeader(status)
	x.out = int64(len(body))
	if len(body) < largeAnswer {
		_, _ = x.w.Write(body)
		return
	}
	_ = x.writeLarge(x.out, func() error { // a client that disconnected needs no response
		_, err := x.w.Write(body)
		return err
	})
}

// badAnswer tells the log what is wrong with a service's answer, and the client
// that something is.
func (x *exchange) badAnswer(ctx context.Context, what string) {
	x.m.log.ErrorContext(ctx, "cannot send service response", "channel", x.e.name, "service", x.call.Service, "cid", x.call.CID, "reason", what)
	p := &problem.Doc{Status: http.StatusInternalServerError, Code: codeBadAnswer, Detail: hidden}
	x.traceError(p, "the service's response cannot be sent: "+what)
	x.fail(p)
}

// isReservedHeader reports whether a header belongs to the connection or to the product, so
// that a service cannot set it.
func isReservedHeader(name string) bool {
	switch name {
	case "Connection", "Content-Length", "Keep-Alive", "Proxy-Connection", "Te", "Trailer", "Transfer-Encoding", "Upgrade", cidHeader:
		return true
	}
	return strings.HasPrefix(name, "Signalbox-Hop-") // by these nodes speak to each other
}

// toXML writes a JSON answer as XML.
func toXML(out []byte, f library.XMLFormat) ([]byte, error) {
	value, err := library.DecodeJSON(out)
	if err != nil {
		return nil, err
	}
	return library.FormatXML(value, f)
}
