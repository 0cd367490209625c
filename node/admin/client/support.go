package client

import (
	"context"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/supportapi"
)

// SupportPart is an alias for [api.SupportPart].
type SupportPart = api.SupportPart

// NodeText is an alias for [api.NodeText].
type NodeText = api.NodeText

// NodeSetting is an alias for [api.NodeSetting].
type NodeSetting = api.NodeSetting

// NodeSettings returns the settings that a node was started with, and the source of each.
func (c *Client) NodeSettings(ctx context.Context, node string) ([]NodeSetting, error) {
	return items(Call(ctx, c, supportapi.ListNodeSettings, wire.Name{Name: node}))
}

// SupportParts lists what the support bundle has.
func (c *Client) SupportParts(ctx context.Context) ([]SupportPart, error) {
	return items(Call(ctx, c, supportapi.ListSupportParts, wire.None{}))
}

// Support makes the support bundle, a ZIP file, without some of its parts.
func (c *Client) Support(ctx context.Context, without ...string) ([]byte, error) {
	bundle, err := Call(ctx, c, supportapi.Support, supportapi.BundleInput{Without: without})
	return bundle.Body, err
}

// Profile makes a profile of the process of a node, for go tool pprof: cpu (which takes so
// many seconds), heap, allocs or goroutine.
func (c *Client) Profile(ctx context.Context, node, kind string, d time.Duration) ([]byte, error) {
	profile, err := Call(ctx, c, supportapi.Profile, supportapi.ProfileInput{Name: node, Kind: kind, Seconds: max(0, int64(d.Seconds()))})
	return profile.Body, err
}
