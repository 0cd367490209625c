package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/restartapi"
)

// These constants are documented in package [api].
const (
	RestartNone     = api.RestartNone
	RestartRunning  = api.RestartRunning
	RestartAborting = api.RestartAborting
	RestartDone     = api.RestartDone
	RestartFailed   = api.RestartFailed
	RestartAborted  = api.RestartAborted
)

// These constants are documented in package [api].
const (
	StepWaiting    = api.StepWaiting
	StepDraining   = api.StepDraining
	StepRestarting = api.StepRestarting
	StepReturning  = api.StepReturning
	StepDone       = api.StepDone
	StepFailed     = api.StepFailed
	StepLeft       = api.StepLeft
)

// RollingRestart is an alias for [api.RollingRestart].
type RollingRestart = api.RollingRestart

// RestartStep is an alias for [api.RestartStep].
type RestartStep = api.RestartStep

// BeginRestart is an alias for [api.BeginRestart].
type BeginRestart = api.BeginRestart

// RestartPlan is an alias for [api.RestartPlan].
type RestartPlan = api.RestartPlan

// RestartCheck is an alias for [api.RestartCheck].
type RestartCheck = api.RestartCheck

// PlanRestart returns what a rolling restart of nodes, by name or id, would do; of
// all nodes when none is given.
func (c *Client) PlanRestart(ctx context.Context, nodes ...string) (RestartPlan, error) {
	return Call(ctx, c, restartapi.PlanRestart, restartapi.PlanRestartInput{Nodes: nodes})
}

// BeginRestart begins a rolling restart. It returns at once.
func (c *Client) BeginRestart(ctx context.Context, in BeginRestart) (RollingRestart, error) {
	return Call(ctx, c, restartapi.BeginRestart, wire.Body[BeginRestart]{Body: in})
}

// Restart returns how far the last rolling restart has come.
func (c *Client) Restart(ctx context.Context) (RollingRestart, error) {
	return Call(ctx, c, restartapi.GetRestart, wire.None{})
}

// AbortRestart ends a rolling restart. The node at work gets back into its
// rotation first; the others are left alone.
func (c *Client) AbortRestart(ctx context.Context) (RollingRestart, error) {
	return Call(ctx, c, restartapi.AbortRestart, wire.None{})
}
