package service

import (
	"bytes"
	"cmp"
	"encoding/json"
	"io"
	"net/http"
	"strings"

	"golang.org/x/net/http/httpguts"
)

// HasBlob reports whether JSON that a service or the node wrote contains a blob handle.
func HasBlob(text []byte) bool {
	// The second search stops at every quote, so the first is much faster.
	return bytes.IndexByte(text, '$') >= 0 && bytes.Contains(text, []byte(`"$blob":"`+blobPrefix))
}

// checkStorable rejects a handle in the arguments of an operation that stores values.
func checkStorable(op string, args []byte) error {
	group, _, _ := strings.Cut(op, ".")
	stores := group == "kv" || group == "cache" || group == "once" || group == "topic"
	if stores && HasBlob(args) {
		return wrongBlobArgs("%s: a blob cannot be stored, because it is valid only during its call; write it to a file and store the path", op)
	}
	return nil
}

// SendBlob makes b the body of the reply. The blob's type is the default content type, and a blob
// with a name is offered as a download, unless the reply's headers say otherwise.
func (c *Call) SendBlob(b Blob) error {
	r, err := c.Blobs.Open(b)
	if err != nil {
		return err
	}
	if !httpguts.ValidHeaderFieldValue(b.Type) {
		return wrongBlobArgs("respond: the blob's type %.100q is not a valid media type", b.Type)
	}
	b.Size = r.Size()
	c.Reply.Raw, c.Reply.Blob, c.Reply.ContentType = nil, &b, cmp.Or(c.Reply.ContentType, b.Type, octetStream)
	if b.Name != "" {
		c.Reply.offerAs(baseName(b.Name), false)
	}
	return nil
}

func (r *Reply) offerAs(name string, inline bool) {
	if r.Header.Get("Content-Disposition") != "" {
		return
	}
	if r.Header = r.Header.Clone(); r.Header == nil { // a Go service may share its headers between calls
		r.Header = http.Header{}
	}
	r.Header.Set("Content-Disposition", contentDisposition(name, inline))
}

// hasBody reports whether the reply replaces the service's JSON.
func (r *Reply) hasBody() bool { return r.Raw != nil || r.Blob != nil }

// completeReply checks the reply of a root call against its result. A result that is one of the
// call's blobs becomes the body.
func (c *Call) completeReply(out []byte) *Error {
	const longestHandle = 4 << 10
	var b Blob
	switch {
	case c.Reply.hasBody():
	case c.bodyMissing && (len(out) == 0 || string(out) == "null"):
		return Errorf(http.StatusInternalServerError, CodeOutput,
			`respond was given an undefined body; to get the bytes of a file or response whatever it contains, read it with as: "blob" or as: "base64"`)
	case len(out) < longestHandle && HasBlob(out) && DecodeArgs("", out, &b) == nil:
		if _, held := c.Blobs.find(b.ID); held {
			return AsError(c.SendBlob(b))
		}
	}
	return nil
}

// inlineReply copies a small reply blob into Raw for a caller that does not hold the call's
// blobs. Such a caller gets only the description of a larger one.
func (c *Call) inlineReply(out []byte) ([]byte, *Error) {
	b := *c.Reply.Blob
	c.Reply.Blob = nil
	r, err := c.Blobs.Open(b)
	switch {
	case err != nil:
	case r.Size() > maxBlobRead:
		out, err = json.Marshal(b)
	default:
		c.Reply.Raw = make([]byte, r.Size())
		_, err = io.ReadFull(r, c.Reply.Raw)
	}
	return out, AsError(err)
}
