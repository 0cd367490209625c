// Package http is the connector for HTTP: what outgoing definitions of type "http"
// lead to, and the operations http.request and soap.call.
package http

import (
	"context"
	"encoding/json"
	"net/http"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Connector opens HTTP connections.
type Connector struct{}

// Type implements [connector.Connector].
func (Connector) Type() string { return "http" }

// Transport implements [connector.Connector]: requests come in at the traffic port.
func (Connector) Transport() string { return "" }

// Open implements [connector.Connector].
func (Connector) Open(spec *odb.OutgoingSpec, h connector.Host) (connector.Link, error) {
	return open(spec, h)
}

// Operations implements [connector.Connector].
func (Connector) Operations() map[string]connector.Operation {
	return map[string]connector.Operation{
		requestOp: connector.Do(requestOp, effect.ByRequest|effect.Rehearsable, "Sends a request and returns the response, regardless of its status.", send),
		soapOp:    connector.Do(soapOp, effect.Writes, "Calls a SOAP operation. A fault is an error with details.fault.", callSOAP),
	}
}

const requestOp = "http.request"

func send(ctx context.Context, l *link, c *service.Call, a *arguments) (json.RawMessage, error) {
	r := a.read
	r.CID, r.NoteEffect = c.CID, c.NoteUnknownEffect
	r.InOnce = (r.Method == http.MethodPut || r.Method == http.MethodDelete) && inOnce(c)
	if a.As == asBlob {
		r.Spool = c.Blobs
	}
	release, err := a.stream(ctx, c.Blobs, &r)
	if err != nil {
		return nil, err
	}
	defer release()
	answer, err := l.do(ctx, r)
	if err != nil {
		return nil, err
	}
	if answer.Status/100 != 4 && effect.OverridesMethod(l.header, l.base.query.String()) {
		c.NoteEffect() // the arguments do not show it
	}
	if unavailable(answer.Status) {
		err = l.answeredDown(answer.Status)
	}
	return answer.encode(a.As), err
}

// inOnce reports whether c is running an operation of ctx.once, a step of a workflow or a call of an MCP tool.
func inOnce(c *service.Call) bool {
	if root := c.Root(); root != nil && (root.Channel == "workflow" || root.HTTP != nil && root.Agent().Caller != "") {
		return true
	}
	tracker, ok := c.Tracker().(interface{ InOnce() bool })
	return ok && tracker.InOnce()
}
