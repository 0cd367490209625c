// Package changeset is the path by which admin operations change definitions. It plans documents,
// encrypts their secrets, checks the caller's role, commits the revision and waits for its activation.
package changeset

import (
	"context"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/backlog"
	"signalbox.internal/node/internal/ops/consequence"
	"signalbox.internal/node/internal/ops/deployplan"
	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/internal/ops/specwarnings"
	"signalbox.internal/node/internal/storage/adoption"
	"signalbox.internal/node/internal/telemetry/events"
	"signalbox.internal/node/internal/traffic/mcp"
	"signalbox.internal/odb"
)

// Writer plans and commits changes on behalf of the callers of admin operations. It has no state.
type Writer struct {
	Env      *endpoint.Env
	Sealer   Sealer
	Origins  OriginStore
	Events   *events.Feed
	Adoption *adoption.Manager
	// Admit rejects changes that a member of the cluster does not support, so that a plan fails as
	// applying it would.
	Admit func(ctx context.Context, changes []odb.Change) error
	// Changed notifies the node of a revision. It returns when that is active, or with the reason why it is not.
	Changed func(ctx context.Context, revision int64) error
	// Problems returns the definitions that the node could not activate.
	Problems func() []odb.Problem

	Code     deployplan.Planner
	Backlog  backlog.Checker
	Warnings specwarnings.Checker
	Tools    mcp.Checker
	Review   consequence.Reviewer

	abandons bool
}

// Abandoning returns a writer whose changes may orphan waiting messages. It is for a caller who has named the
// consumer or confirmed the loss.
func (w *Writer) Abandoning() *Writer {
	abandoning := *w
	abandoning.abandons = true
	return &abandoning
}

// Sealer encrypts secrets with the cluster's key; *security.Sealer implements it.
type Sealer interface {
	// Seal encrypts the plaintext secrets of spec. current is the stored spec, or nil.
	Seal(kind, name string, spec, current odb.Spec) error
	// Reseal re-encrypts the secrets of a definition for its new name.
	Reseal(kind, oldName, newName string, spec odb.Spec) error
	// Open returns the plaintext of a secret.
	Open(kind, name, pointer string, secret odb.Secret) (string, error)
}

// OriginStore stores the record of promotions; *durable.Store implements it.
type OriginStore interface {
	project.CursorReader
	odb.Journals
}
