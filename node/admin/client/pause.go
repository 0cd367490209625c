package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/pauseapi"
)

// ClusterPause is an alias for [api.ClusterPause].
type ClusterPause = api.ClusterPause

// PausedItem is an alias for [api.PausedItem].
type PausedItem = api.PausedItem

// ResumeCluster is an alias for [api.ResumeCluster].
type ResumeCluster = api.ResumeCluster

// ClusterPause lists what waits in a paused cluster.
func (c *Client) ClusterPause(ctx context.Context) (ClusterPause, error) {
	return Call(ctx, c, pauseapi.GetPause, wire.None{})
}

// ResumeCluster resumes some or all items of a paused cluster, and returns the new state.
func (c *Client) ResumeCluster(ctx context.Context, in ResumeCluster) (ClusterPause, error) {
	return Call(ctx, c, pauseapi.ResumeCluster, wire.Body[ResumeCluster]{Body: in})
}
