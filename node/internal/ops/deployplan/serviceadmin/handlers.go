// Package serviceadmin handles the admin operations for services and their packages.
package serviceadmin

import (
	"context"
	"time"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/internal/ops/deployplan"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

// Handlers has what the operations need.
type Handlers struct {
	Changes  *changeset.Writer
	Deployer Deployer
	Services Services
	// Stats returns the live metrics of this node, or of all nodes.
	Stats func(ctx context.Context, all bool) statusapi.Stats
}

// Deployer is the part of [deploy.Deployer] that the operations use.
type Deployer interface {
	deployplan.Deployer
	Test(ctx context.Context, p deploy.Source, filter string, timeout time.Duration) (engine.TestReport, error)
	GeneratedFiles(stored deploy.Source) map[string][]byte
	Activate(ctx context.Context, hash string, actor odb.Actor, reason string) (deploy.Result, error)
}

// Services describes the services that the node runs; *service.Registry implements it.
type Services interface {
	deployplan.Services
	// Callers lists, by service, where code names a service.
	Callers(name string) map[string][]service.Use
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(serviceapi.ListServices, h.listServices),
		endpoint.Handle(serviceapi.ShowService, h.showService),
		endpoint.Handle(serviceapi.ListVersions, h.listVersions),
		endpoint.Handle(serviceapi.ShowSource, h.showSource),
		endpoint.Handle(serviceapi.RollbackServiceOp, h.rollbackService),
		endpoint.Handle(serviceapi.ListCalls, h.listCalls),
		endpoint.Handle(serviceapi.CheckPackages, h.checkPackages),
		endpoint.Handle(serviceapi.TestPackage, h.testPackage),
		endpoint.Handle(serviceapi.Deploy, h.deploy),
	}
}
