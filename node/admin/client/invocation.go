package client

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strconv"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/invocationapi"
)

// Started is an alias for [api.Started].
type Started = api.Started

// Invocation is an alias for [api.Invocation].
type Invocation = api.Invocation

// Start calls a service without waiting for its answer; cid may be empty.
func (c *Client) Start(ctx context.Context, name string, input json.RawMessage, cid string) (Started, error) {
	req, err := invokeRequest(invocationapi.InvokeInput{Name: name, Async: true, CID: cid, Body: input})
	if err != nil {
		return Started{}, err
	}
	var out Started
	err = c.call(ctx, req, &out)
	return out, err
}

// Invocation tells how a call that was started is, at the node that runs it.
func (c *Client) Invocation(ctx context.Context, cid string) (Invocation, error) {
	return Call(ctx, c, invocationapi.ShowInvocation, wire.ID{ID: cid})
}

// Invoke calls a service with JSON; nil means null. cid may be empty. An error
// of the service is a [*Problem] with the service's code.
func (c *Client) Invoke(ctx context.Context, name string, input json.RawMessage, cid string) (Answer, error) {
	req, err := invokeRequest(invocationapi.InvokeInput{Name: name, CID: cid, Body: input})
	if err != nil {
		return Answer{}, err
	}
	header, raw, err := c.raw(ctx, req)
	if err != nil {
		return Answer{}, err
	}
	status, err := strconv.Atoi(cmp.Or(header.Get("X-Service-Status"), "200"))
	if err != nil {
		return Answer{}, fmt.Errorf("read response of %s: %w", name, err)
	}
	return Answer{Body: raw, ContentType: header.Get("Content-Type"), Status: status, CID: header.Get("X-Correlation-ID")}, nil
}

// invokeRequest encodes a call. An empty input is sent as null.
func invokeRequest(in invocationapi.InvokeInput) (request, error) {
	if len(in.Body) == 0 {
		in.Body = json.RawMessage("null")
	}
	return requestFor(invocationapi.Invoke, in)
}
