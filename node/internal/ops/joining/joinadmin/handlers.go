// Package joinadmin handles the admin operations for joining a cluster.
package joinadmin

import (
	"context"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/access"
	"signalbox.internal/node/wire/joinapi"
)

// Admission admits nodes and witnesses; *joining.Admission implements it.
type Admission interface {
	// Commit stores a host's commitment and returns the cluster's part of the code.
	Commit(ctx context.Context, in joinapi.JoinCommit) (joinapi.JoinSalt, error)
	// Join admits a host, or reports the state of its request. Denied counts as a guess.
	Join(ctx context.Context, in joinapi.JoinAsk, addr string) (joinapi.JoinAnswer, error)
	AnnounceLevel(ctx context.Context, in joinapi.JoinAsk)
	// Token generates a join token for nodes or for a witness. It does not store it.
	Token(witness bool) (id, hash, text string, err error)
	// Witness admits a witness. Denied means that the secret is incorrect or the witness was removed.
	Witness(ctx context.Context, in joinapi.WitnessAsk) (joinapi.WitnessAnswer, error)
	// RemoveWitness removes a witness by name or ID.
	RemoveWitness(ctx context.Context, name string) error
}

// Handlers has what the operations need.
type Handlers struct {
	Admission Admission
	Access    *access.Manager // throttles guesses, and issues and checks join tokens
	Upgrading func() bool     // reports whether a member has an earlier release
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(joinapi.CommitToJoin, h.commitToJoin),
		endpoint.Handle(joinapi.Join, h.join),
		endpoint.Handle(joinapi.JoinAsWitness, h.joinAsWitness),
		endpoint.Handle(joinapi.RemoveWitness, h.removeWitness),
		endpoint.Handle(joinapi.ListJoinTokens, h.listJoinTokens),
		endpoint.Handle(joinapi.CreateJoinTokenOp, h.createJoinToken),
		endpoint.Handle(joinapi.DeleteJoinToken, h.deleteJoinToken),
		endpoint.Handle(joinapi.ListJoinRequests, h.listJoinRequests),
		endpoint.Handle(joinapi.DecideJoinOp, h.decideJoin),
	}
}
