package client

import (
	"context"
	"errors"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/node/wire/statusapi"
)

// Health is an alias for [api.Health].
type Health = api.Health

// Me is an alias for [api.Me].
type Me = api.Me

// Status is an alias for [api.Status].
type Status = api.Status

// Requests is an alias for [api.Requests].
type Requests = api.Requests

// Recent is an alias for [api.Recent].
type Recent = api.Recent

// Coverage is an alias for [api.Coverage].
type Coverage = api.Coverage

// LastChange is an alias for [api.LastChange].
type LastChange = api.LastChange

// NodeCounts is an alias for [api.NodeCounts].
type NodeCounts = api.NodeCounts

// Part is an alias for [api.Part].
type Part = api.Part

// AcceptedODB is an alias for [api.AcceptedODB].
type AcceptedODB = api.AcceptedODB

// NodeProblem is an alias for [api.NodeProblem].
type NodeProblem = api.NodeProblem

// Node is an alias for [api.Node].
type Node = api.Node

// Floating is an alias for [api.Floating].
type Floating = api.Floating

// Figures is an alias for [api.Figures].
type Figures = api.Figures

// Stats is an alias for [api.Stats].
type Stats = api.Stats

// Connection is an alias for [api.Connection].
type Connection = api.Connection

// Ping is an alias for [api.Ping].
type Ping = api.Ping

// Event is an alias for [api.Event].
type Event = api.Event

// Events is an alias for [api.Events].
type Events = api.Events

// Health asks whether the node serves; it needs no token. A node that answers
// but is not ready is a result, not an error.
func (c *Client) Health(ctx context.Context) (Health, error) {
	h, err := Call(ctx, c, statusapi.Health, wire.None{})
	if p, ok := errors.AsType[*Problem](err); ok && p.Status == http.StatusServiceUnavailable && p.Code == "" {
		return Health{}, nil
	}
	return h, err
}

// Me tells who the caller is to the API.
func (c *Client) Me(ctx context.Context) (Me, error) {
	return Call(ctx, c, signinapi.Me, wire.None{})
}

// Status returns the cluster at a glance.
func (c *Client) Status(ctx context.Context) (Status, error) {
	return Call(ctx, c, statusapi.Status, wire.None{})
}

// Nodes lists the nodes.
func (c *Client) Nodes(ctx context.Context) ([]Node, error) {
	return items(Call(ctx, c, statusapi.ListNodes, wire.None{}))
}

// Stats returns the live figures of the node that answers.
func (c *Client) Stats(ctx context.Context) (Stats, error) {
	return Call(ctx, c, statusapi.Stats, statusapi.StatsInput{})
}

// StatsOfAll returns the live figures of all nodes together. A node that does not
// answer within a second is missing, and named.
func (c *Client) StatsOfAll(ctx context.Context) (Stats, error) {
	return Call(ctx, c, statusapi.Stats, statusapi.StatsInput{All: true})
}

// Connections lists the health of outgoing connections.
func (c *Client) Connections(ctx context.Context) ([]Connection, error) {
	return items(Call(ctx, c, statusapi.ListConnections, statusapi.ListConnectionsInput{}))
}

// ConnectionsOfAll lists the health of outgoing connections for all nodes together:
// one is down when it is down for any of them.
func (c *Client) ConnectionsOfAll(ctx context.Context) ([]Connection, error) {
	return items(Call(ctx, c, statusapi.ListConnections, statusapi.ListConnectionsInput{All: true}))
}

// Problems lists the definitions that a node could not put into force, of all
// nodes that answer.
func (c *Client) Problems(ctx context.Context) ([]NodeProblem, error) {
	return items(Call(ctx, c, statusapi.ListProblems, wire.None{}))
}

// AcceptODB takes an ODB that is behind the node as it is.
func (c *Client) AcceptODB(ctx context.Context) (AcceptedODB, error) {
	return Call(ctx, c, placementapi.AcceptODB, wire.None{})
}

// Events waits up to 25 s for something that happened after cursor; with an
// empty cursor it answers at once with the present one.
func (c *Client) Events(ctx context.Context, cursor string) (Events, error) {
	return Call(ctx, c, statusapi.Events, statusapi.EventsInput{After: cursor})
}

// Metrics returns the node's figures in Prometheus' text format.
func (c *Client) Metrics(ctx context.Context) ([]byte, error) {
	// This is the only operation whose path is not below the prefix.
	_, raw, err := c.raw(ctx, request{method: statusapi.Metrics.Method, path: statusapi.Metrics.Path})
	return raw, err
}

// OpenAPI returns the description of the API.
func (c *Client) OpenAPI(ctx context.Context) ([]byte, error) {
	doc, err := Call(ctx, c, statusapi.OpenAPI, wire.None{})
	return doc.Body, err
}
