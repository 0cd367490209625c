// Package keyadmin handles the admin operations for the keys that encrypt secrets, and for
// the replacement of all shared keys.
package keyadmin

import (
	"context"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/keyrotation"
	"signalbox.internal/node/wire/keyapi"
)

// Handlers has what the operations need.
type Handlers struct {
	Rotator     *keyrotation.Rotator
	Replacement Replacement
}

// Replacement replaces the CA and all keys that the nodes share.
type Replacement interface {
	// Begin starts or resumes a replacement. keep is the ID of the only access token that remains valid.
	// It returns a Conflict if a node that is not evicted cannot take part.
	Begin(ctx context.Context, in keyapi.ReplaceKeys, by, keep string) (keyapi.KeyReplacement, error)
	// State returns the progress of the latest replacement.
	State(ctx context.Context) (keyapi.KeyReplacement, error)
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(keyapi.ListSecrets, h.listSecrets),
		endpoint.Handle(keyapi.RotateKeysOp, h.rotateKeys),
		endpoint.Handle(keyapi.ForgetKeysOp, h.forgetKeys),
		endpoint.Handle(keyapi.GetKeyReplacement, h.getKeyReplacement),
		endpoint.Handle(keyapi.ReplaceKeysOp, h.replaceKeys),
	}
}
