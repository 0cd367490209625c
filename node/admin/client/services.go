package client

import (
	"context"
	"net/url"

	"signalbox.internal/node/api"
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
	var l List[Service]
	err := c.get(ctx, path("services"), nil, &l)
	return l.Items, err
}

// Service describes one service.
func (c *Client) Service(ctx context.Context, name string) (Service, error) {
	var s Service
	err := c.get(ctx, path("services", name), nil, &s)
	return s, err
}

// Versions lists the versions of a service's package, newest first.
func (c *Client) Versions(ctx context.Context, name string) ([]Version, error) {
	var l List[Version]
	err := c.get(ctx, path("services", name, "versions"), nil, &l)
	return l.Items, err
}

// Source returns the files of a version; hash empty means the current one.
func (c *Client) Source(ctx context.Context, name, hash string) (Source, error) {
	v := url.Values{}
	set(v, "hash", hash)
	var s Source
	err := c.get(ctx, path("services", name, "source"), v, &s)
	return s, err
}

// RollbackService puts an earlier version of a service's package into force: all
// its services change together, as in a deployment.
func (c *Client) RollbackService(ctx context.Context, name string, in RollbackService) (Deployed, error) {
	var d Deployed
	err := c.post(ctx, path("services", name, "rollback"), in, &d)
	return d, err
}
