package client

import (
	"context"
	"fmt"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/release"
)

// NotUpgraded says that a node lacks an operation, because its release is older than the client's.
type NotUpgraded struct {
	Host    string
	Problem *api.Problem // the node's response
}

// Error names the node.
func (e *NotUpgraded) Error() string {
	return fmt.Sprintf("the node at %s is not upgraded yet, and its release does not have this operation", e.Host)
}

// Unwrap returns the node's response.
func (e *NotUpgraded) Unwrap() error { return e.Problem }

// rejection returns the error for an unsuccessful response to req.
func (c *Client) rejection(ctx context.Context, req request, resp *http.Response, raw []byte) error {
	p := readProblem(resp, raw)
	if release.IsCurrent(resp.Header) {
		return p
	}
	if p.Code == api.CodeMethod || p.Code == api.CodeNotFound && c.lacksPath(ctx, req.path) {
		return &NotUpgraded{Host: resp.Request.URL.Host, Problem: p}
	}
	return p
}

// CheckRelease returns an error if the node runs a release before the previous one. It needs no credentials, so it
// asks for a route that the previous release introduced.
func (c *Client) CheckRelease(ctx context.Context) error {
	if !c.lacksPath(ctx, path("todo")) {
		return nil
	}
	return fmt.Errorf("this release cannot run beside the cluster's older release; install Signalbox %s on every member first", release.Previous.Version())
}

// lacksPath distinguishes an unknown path from a missing object, which have the same code. No route
// accepts OPTIONS, so the status is 405 for a known path.
func (c *Client) lacksPath(ctx context.Context, path string) bool {
	resp, err := c.send(ctx, request{method: http.MethodOptions, path: path})
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	return resp.StatusCode == http.StatusNotFound
}
