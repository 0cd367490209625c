package client

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strconv"

	"signalbox.internal/node/wire/invocationapi"
)

// Start calls a service without waiting for its answer; cid may be empty.
func (c *Client) Start(ctx context.Context, name string, input json.RawMessage, cid string) (invocationapi.Started, error) {
	req, err := invokeRequest(invocationapi.InvokeInput{Name: name, Async: true, CID: cid, Body: input})
	if err != nil {
		return invocationapi.Started{}, err
	}
	var out invocationapi.Started
	err = c.call(ctx, req, &out)
	return out, err
}

// Invoke calls a service with JSON; nil means null. cid may be empty. An error
// of the service is a [*Problem] with the service's code.
func (c *Client) Invoke(ctx context.Context, name string, input json.RawMessage, cid string) (invocationapi.Answer, error) {
	req, err := invokeRequest(invocationapi.InvokeInput{Name: name, CID: cid, Body: input})
	if err != nil {
		return invocationapi.Answer{}, err
	}
	header, raw, err := c.raw(ctx, req)
	if err != nil {
		return invocationapi.Answer{}, err
	}
	status, err := strconv.Atoi(cmp.Or(header.Get("X-Service-Status"), "200"))
	if err != nil {
		return invocationapi.Answer{}, fmt.Errorf("read response of %s: %w", name, err)
	}
	return invocationapi.Answer{Body: raw, ContentType: header.Get("Content-Type"), Status: status, CID: header.Get("X-Correlation-ID")}, nil
}

// invokeRequest encodes a call. An empty input is sent as null.
func invokeRequest(in invocationapi.InvokeInput) (request, error) {
	if len(in.Body) == 0 {
		in.Body = json.RawMessage("null")
	}
	return requestFor(invocationapi.Invoke, in)
}
