package client

import (
	"context"
	"time"

	"signalbox.internal/node/wire/supportapi"
)

// Profile makes a profile of the process of a node, for go tool pprof: cpu (which takes so
// many seconds), heap, allocs or goroutine.
func (c *Client) Profile(ctx context.Context, node, kind string, d time.Duration) ([]byte, error) {
	profile, err := c.Call(ctx, supportapi.Profile, supportapi.ProfileInput{Name: node, Kind: kind, Seconds: max(0, int64(d.Seconds()))})
	return profile.Body, err
}
