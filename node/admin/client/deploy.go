package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/serviceapi"
)

// Package is an alias for [api.Package].
type Package = api.Package

// NewPackage calls [api.NewPackage].
func NewPackage(name string, files map[string][]byte) Package { return api.NewPackage(name, files) }

// DeployRequest is an alias for [api.DeployRequest].
type DeployRequest = api.DeployRequest

// DeployedVersion is an alias for [api.DeployedVersion].
type DeployedVersion = api.DeployedVersion

// Deployed is an alias for [api.Deployed].
type Deployed = api.Deployed

// DeployedPackage is an alias for [api.DeployedPackage].
type DeployedPackage = api.DeployedPackage

// DeployedNode is an alias for [api.DeployedNode].
type DeployedNode = api.DeployedNode

// BuildMessage is an alias for [api.BuildMessage].
type BuildMessage = api.BuildMessage

// Deploy deploys packages and returns when the node runs them. Code that does
// not compile is a [*Problem] with [CodeBuild] and Messages.
func (c *Client) Deploy(ctx context.Context, in DeployRequest) (Deployed, error) {
	return Call(ctx, c, serviceapi.Deploy, wire.Body[DeployRequest]{Body: in})
}
