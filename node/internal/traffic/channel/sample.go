package channel

import (
	"cmp"
	"io"
	"net/http"

	"signalbox.internal/node/internal/payload/soap"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/wire/rehearsalapi"
)

// Samples retains successful inputs for rehearsals; [*messagelog.Log] implements it.
type Samples interface {
	// SampleBuffer returns the buffer of the channel with an ID, or nil if it retains no samples.
	SampleBuffer(channelID string) *messagelog.SampleBuffer
}

// capture collects the sample of a request. Its methods do nothing if it is nil.
type capture struct {
	buffer  *messagelog.SampleBuffer
	maxBody int64 // of an upload
	sample  messagelog.Sample
	request messagelog.SampleRequest
}

// startCapture must precede reading the body.
func (x *exchange) startCapture() {
	if x.e.spec.Messages.Samples == 0 || x.m.samples == nil {
		return
	}
	if buffer := x.m.samples.SampleBuffer(x.e.id); buffer != nil {
		x.capture = &capture{buffer: buffer}
		x.capture.sample.Type = x.r.Header.Get("Content-Type")
	}
}

// setBody does not copy the body.
func (c *capture) setBody(body []byte) {
	if c != nil {
		c.sample.Body = body
	}
}

// setEnvelope replaces the body with the parsed envelope, without its UsernameToken.
func (c *capture) setEnvelope(m *soap.Message) {
	if c == nil {
		return
	}
	c.sample.Body, c.sample.Type, c.sample.Reason = m.Storable(), m.Version.ContentType(m.Action), ""
	if c.sample.Body == nil { // it has attachments
		c.sample.Reason = rehearsalapi.ReasonUnreadable
	}
}

// setMessageID records the ID under which an asynchronous request was stored.
func (c *capture) setMessageID(id string) {
	if c != nil {
		c.sample.MessageID = id
	}
}

// tee returns a reader that also copies an upload to the sample.
func (c *capture) tee(upload io.Reader) io.Reader {
	if c == nil {
		return upload
	}
	c.maxBody = c.buffer.MaxBody()
	return io.TeeReader(upload, c)
}

// Write implements [io.Writer]. It drops an upload that is too large.
func (c *capture) Write(p []byte) (int, error) {
	if s := &c.sample; s.Reason == "" && int64(len(s.Body)+len(p)) <= c.maxBody {
		s.Body = append(s.Body, p...)
	} else {
		s.Body, s.Reason = nil, rehearsalapi.ReasonTooLarge
	}
	return len(p), nil
}

// retainSample retains the request if it has succeeded. On an asynchronous channel, that means that it was accepted.
func (x *exchange) retainSample() {
	c := x.capture
	if c == nil || x.status == 0 || x.status >= http.StatusBadRequest {
		return
	}
	c.request = messagelog.SampleRequest{
		Method: x.r.Method, Host: x.r.Host, Path: cmp.Or(x.r.URL.RawPath, x.r.URL.EscapedPath()), Query: x.r.URL.RawQuery, Params: x.info.Params,
		Header: x.r.Header.Clone(), Remote: x.info.Remote, SecurityType: x.securityType, Identity: x.call.Identity,
	}
	c.sample.CID, c.sample.Transport, c.sample.Request = x.call.CID, x.e.spec.Transport, &c.request
	if x.call.User != nil {
		c.sample.User = new(*x.call.User) // the original would retain the whole exchange
	}
	c.buffer.Add(&c.sample)
}
