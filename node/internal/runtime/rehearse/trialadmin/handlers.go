// Package trialadmin handles the admin operations for trying undeployed code and previewing samples and tables.
package trialadmin

import (
	"context"

	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/trialapi"
	"signalbox.internal/odb"
)

// Trials runs undeployed code; see the package rehearse. Run, Call and Preview return a
// *engine.BuildError if the package does not compile.
type Trials interface {
	Run(ctx context.Context, src deploy.Source, message string, live bool, p content.Permission) (trialapi.Trial, error)
	Call(ctx context.Context, src deploy.Source, c *service.Call, live bool) (trialapi.Trial, error)
	Preview(ctx context.Context, channel *odb.ChannelSpec, name string, sample []byte, src *deploy.Source) (trialapi.SampleResult, error)
	Query(ctx context.Context, connection, sql string, params map[string]any, rows any) error
}

// Handlers has what the operations need.
type Handlers struct {
	Trials Trials
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(trialapi.TryPackage, h.tryPackage),
		endpoint.Handle(trialapi.PreviewSample, h.previewSample),
		endpoint.Handle(trialapi.ListTables, h.listTables),
		endpoint.Handle(trialapi.ListColumns, h.listColumns),
	}
}
