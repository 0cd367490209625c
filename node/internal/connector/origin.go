package connector

import (
	"net/http"

	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
)

// Origin is the context in which a stored message was accepted. It encodes as JSON, so that it
// can be stored with the message and with its dead letter.
type Origin struct {
	CID string `json:"cid,omitempty"` // correlation ID, which the message's calls continue
	// Trace holds the W3C Trace Context headers of the publisher's span.
	Trace http.Header `json:"trace,omitempty"`
	// HTTP is the request, without credentials, that an asynchronous channel accepted. If it is
	// set, the delivery's body is the service's input and must not be decoded again.
	HTTP *service.HTTPInfo `json:"http,omitempty"`
	User *service.User     `json:"user,omitempty"`
	// Keys are the business keys that the message inherits from its publisher.
	Keys []trace.Key `json:"keys,omitempty"`
	// Sampling is the message log's decision for the publisher, which the message follows.
	Sampling trace.Sampling `json:"sampling,omitempty"`
	// External is [service.Call.External]. It is absent in the messages of earlier releases.
	External bool `json:"external,omitempty"`
	// Agent is that of the publishing call.
	Agent service.Agent `json:"agent,omitzero"`
}

// Decoded reports whether the delivery's body is already the service's input. o can be nil.
func (o *Origin) Decoded() bool { return o != nil && o.HTTP != nil }

// Restore gives a call the request and the user, and has its exchange continue the trace. It
// must precede the exchange's first span. o can be nil.
func (o *Origin) Restore(c *service.Call) {
	if o == nil {
		return
	}
	c.HTTP, c.User, c.External = o.HTTP, o.User, o.External
	c.Identity.Agent = o.Agent
	c.Exchange.Follow(o.Trace)
	c.Exchange.Track(o.Keys...)
	c.Exchange.InheritSampling(o.Sampling)
	if c.Exchange != nil && o.User != nil {
		c.Exchange.Security, c.Exchange.User = o.User.Security, o.User.Name
	}
}
