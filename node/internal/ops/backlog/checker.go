// Package backlog finds the waiting messages and open workflow runs that a change of the
// configuration or of the code would orphan or reject.
package backlog

import (
	"context"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/topicapi"
)

// Checker reads the backlogs of the whole cluster.
type Checker struct {
	Env       *endpoint.Env
	Topics    Topics
	Consumers func(ctx context.Context) channelapi.Consumers
	Needed    deploy.Needed
	Runs      Runs

	// Uses returns what the running code of a service names. It can be nil.
	Uses func(service string) ([]service.Use, bool)
}

// Topics reads the queues of channels and clients; *topics.Manager implements it.
type Topics interface {
	Subscriptions(ctx context.Context) ([]topicapi.Subscription, error)
	// WaitingInputs returns the oldest messages of a subscription without consuming them.
	WaitingInputs(ctx context.Context, id string, maxBytes int64) ([][]byte, error)
}
