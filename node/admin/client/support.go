package client

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"time"
)

// SupportPart is a part of the support bundle.
type SupportPart struct {
	Name  string `json:"name" jsonschema:"name used to exclude the part"`
	Files string `json:"files" jsonschema:"location in the bundle"`
	Help  string `json:"help" jsonschema:"description of the contents"`
}

// NodeText is what the process of a node told.
type NodeText struct {
	Node  string `json:"node"`
	Text  []byte `json:"text,omitempty"`
	Error string `json:"error,omitempty" jsonschema:"why no data was collected"`
}

// SupportParts lists what the support bundle has.
func (c *Client) SupportParts(ctx context.Context) ([]SupportPart, error) {
	var out List[SupportPart]
	err := c.get(ctx, path("support", "parts"), nil, &out)
	return out.Items, err
}

// Support makes the support bundle, a ZIP file, without some of its parts.
func (c *Client) Support(ctx context.Context, without ...string) ([]byte, error) {
	_, raw, err := c.raw(ctx, request{method: http.MethodGet, path: path("support"), query: url.Values{"without": without}})
	return raw, err
}

// Profile makes a profile of the process of a node, for go tool pprof: cpu (which takes so
// many seconds), heap, allocs or goroutine.
func (c *Client) Profile(ctx context.Context, node, kind string, d time.Duration) ([]byte, error) {
	v := url.Values{"kind": {kind}}
	if d > 0 {
		v.Set("seconds", strconv.Itoa(int(d.Seconds())))
	}
	_, raw, err := c.raw(ctx, request{method: http.MethodGet, path: path("nodes", node, "profile"), query: v})
	return raw, err
}
