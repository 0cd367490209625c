package client

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"signalbox.internal/node/api"
)

// SupportPart is an alias for [api.SupportPart].
type SupportPart = api.SupportPart

// NodeText is an alias for [api.NodeText].
type NodeText = api.NodeText

// NodeSetting is an alias for [api.NodeSetting].
type NodeSetting = api.NodeSetting

// NodeSettings returns the settings that a node was started with, and the source of each.
func (c *Client) NodeSettings(ctx context.Context, node string) ([]NodeSetting, error) {
	var out List[NodeSetting]
	err := c.get(ctx, path("nodes", node, "settings"), nil, &out)
	return out.Items, err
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
