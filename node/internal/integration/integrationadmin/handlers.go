// Package integrationadmin handles the admin operations for integrations.
package integrationadmin

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/integration/editor"
	"signalbox.internal/node/internal/integration/inventory"
	"signalbox.internal/node/internal/integration/redelivery"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/internal/runtime/jobs/jobadmin"
	"signalbox.internal/node/internal/runtime/ledger"
	"signalbox.internal/node/internal/runtime/memory"
	"signalbox.internal/node/internal/storage/pause"
	"signalbox.internal/node/wire/integrations"
)

// Ledger has the runs and rejected records of integrations; see [ledger.Ledger].
type Ledger interface {
	Activities(ctx context.Context) (map[string]integrations.Activity, error)
	Unresolved(ctx context.Context) map[string]int64
	Unfinished(ctx context.Context, integration string) ([]integrations.UnfinishedRun, error)
	Rejected(ctx context.Context, q ledger.RejectedQuery) (integrations.RejectedRecords, error)
	Input(ctx context.Context, integration, id string, permission content.Permission) (ledger.Input, error)
	Forget(ctx context.Context, integration string, revision int64) error
	Memory() *memory.Store
}

// Messages is the message log of all nodes.
type Messages interface {
	Content(ctx context.Context, id string, permission content.Permission) (api.MessageContent, error)
}

// Handlers has what the operations need.
type Handlers struct {
	Env        *endpoint.Env
	Changes    *changeset.Writer
	Inventory  *inventory.Cache
	Jobs       *jobadmin.Handlers
	Ledger     Ledger
	Messages   Messages
	Removals   Removals
	Failures   Failures
	Redelivery redelivery.Manager
	Trials     editor.Trials
	Controls   pause.Store // stores the pauses of channels

	Consumers   func(ctx context.Context) api.Consumers              // the state of the channels that consume messages
	Connections func(ctx context.Context, all bool) []api.Connection // the health of outgoing connections
	Reconcile   func()                                               // makes the node read the ODB now
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(integrations.IntegrationGallery, integrationGallery),
		endpoint.Handle(integrations.AnalyzeSample, h.analyzeSample),
		endpoint.Handle(integrations.DescribeTarget, h.describeTarget),
		endpoint.Handle(integrations.PreviewIntegration, h.previewIntegration),
		endpoint.Handle(integrations.SaveIntegration, h.saveIntegration),
		endpoint.Handle(integrations.OpenIntegration, h.openIntegration),
		endpoint.Handle(integrations.ListIntegrations, h.listIntegrations),
		endpoint.Handle(integrations.ShowIntegration, h.showIntegration),
		endpoint.Handle(integrations.PauseIntegration, h.pauseIntegration),
		endpoint.Handle(integrations.ResumeIntegration, h.resumeIntegration),
		endpoint.Handle(integrations.PauseTargetQueue, h.pauseTargetQueue),
		endpoint.Handle(integrations.ResumeTargetQueue, h.resumeTargetQueue),
		endpoint.Handle(integrations.RunIntegration, h.runIntegration),
		endpoint.Handle(integrations.ConfirmRemoval, h.confirmRemoval),
		endpoint.Handle(integrations.DeclineRemoval, h.declineRemoval),
		endpoint.Handle(integrations.DeleteIntegration, h.deleteIntegration),
		endpoint.Handle(integrations.ListIntegrationRuns, h.listIntegrationRuns),
		endpoint.Handle(integrations.ShowIntegrationMemory, h.showIntegrationMemory),
		endpoint.Handle(integrations.ForgetIntegrationKeys, h.forgetIntegrationKeys),
		endpoint.Handle(integrations.DecideUnconfirmedKeys, h.decideUnconfirmedKeys),
		endpoint.Handle(integrations.ListRejectedRecords, h.listRejectedRecords),
		endpoint.Handle(integrations.ShowIntegrationSample, h.showIntegrationSample),
		endpoint.Handle(integrations.ListIntegrationRows, h.listIntegrationRows),
		endpoint.Handle(integrations.StarterCode, starterCode),
	}
}
