package client

import (
	"context"
	"crypto/rand"
	"errors"
	"net/http"
	"net/url"
	"time"

	"signalbox.internal/node/wire/responseapi"
	"signalbox.internal/odb/backoff"
)

// recoverTime limits all attempts to fetch a lost response.
const recoverTime = 5 * time.Second

// raw sends req and returns its response unparsed; a rejection is a [*Problem]. If the response to an action
// is lost, it asks that node for the stored one. It never sends the action again.
func (c *Client) raw(ctx context.Context, req request) (http.Header, []byte, error) {
	if req.isAction && req.file == nil {
		req.key = rand.Text()
	}
	resp, body, err := c.exchange(ctx, req) //nolint:bodyclose // readBody has closed it
	if lost, ok := errors.AsType[*Unreachable](err); ok && lost.Sent && req.key != "" {
		if stored, storedBody := c.storedResponse(ctx, lost.node, req.key); stored != nil { //nolint:bodyclose // likewise
			resp, body, err = stored, storedBody, nil
		}
	}
	if err != nil {
		return nil, nil, err
	}
	if resp.StatusCode < 200 || resp.StatusCode > 299 {
		return nil, nil, c.rejection(ctx, req, resp, body)
	}
	return resp.Header, body, nil
}

// storedResponse returns nil if the node cannot be reached or does not have the response.
func (c *Client) storedResponse(ctx context.Context, node *url.URL, key string) (*http.Response, []byte) {
	ctx, cancel := context.WithTimeout(ctx, recoverTime)
	defer cancel()
	req := request{method: http.MethodGet, path: path("responses", key)}
	for _, delay := range []time.Duration{0, 200 * time.Millisecond, time.Second} {
		backoff.Sleep(ctx, delay)
		hr, err := c.build(ctx, node, req)
		if err != nil {
			return nil, nil
		}
		resp, err := c.http.Do(hr) //nolint:bodyclose // readBody closes it
		if err != nil {
			continue
		}
		body, err := readBody(ctx, req, resp)
		if resp.Header.Get(responseapi.ReplayedHeader) != "true" {
			return nil, nil
		}
		if err == nil {
			return resp, body
		}
	}
	return nil, nil
}
