package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/serviceapi"
)

// Service is an alias for [api.Service].
type Service = api.Service

// Version is an alias for [api.Version].
type Version = api.Version

// File is an alias for [api.File].
type File = api.File

// NewFile calls [api.NewFile].
func NewFile(content []byte) File { return api.NewFile(content) }

// Source is an alias for [api.Source].
type Source = api.Source

// RollbackService is an alias for [api.RollbackService].
type RollbackService = api.RollbackService

// Answer is an alias for [api.Answer].
type Answer = api.Answer

// Services lists the services.
func (c *Client) Services(ctx context.Context) ([]Service, error) {
	return items(Call(ctx, c, serviceapi.ListServices, wire.None{}))
}

// Service describes one service.
func (c *Client) Service(ctx context.Context, name string) (Service, error) {
	return Call(ctx, c, serviceapi.ShowService, wire.Name{Name: name})
}

// Versions lists the versions of a service's package, newest first.
func (c *Client) Versions(ctx context.Context, name string) ([]Version, error) {
	return items(Call(ctx, c, serviceapi.ListVersions, wire.Name{Name: name}))
}

// Source returns the files of a version; hash empty means the current one.
func (c *Client) Source(ctx context.Context, name, hash string) (Source, error) {
	return Call(ctx, c, serviceapi.ShowSource, serviceapi.ShowSourceInput{Name: name, Hash: hash})
}

// RollbackService puts an earlier version of a service's package into force: all
// its services change together, as in a deployment.
func (c *Client) RollbackService(ctx context.Context, name string, in RollbackService) (Deployed, error) {
	return Call(ctx, c, serviceapi.RollbackService, wire.NameAndBody[RollbackService]{Name: name, Body: in})
}
