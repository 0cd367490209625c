// Package revisionapi declares the admin operations for the history of the configuration.
package revisionapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// Page selects a page of revisions.
type Page struct {
	Before *int64     `query:"before" help:"return revisions before this one; use next from the previous page"`
	Limit  wire.Limit `query:"limit" help:"maximum number of results; default 100, at most 1000"`
}

// DefinitionHistoryInput is the input of [DefinitionHistory].
type DefinitionHistoryInput struct {
	Kind string `path:"kind"`
	Name string `path:"name"`
	Page
}

// DefinitionHistory is GET /definitions/{kind}/{name}/history.
var DefinitionHistory = wire.Op[DefinitionHistoryInput, api.List[Revision]]{
	ID:      "definitionHistory",
	Method:  http.MethodGet,
	Path:    "/definitions/{kind}/{name}/history",
	Role:    odb.Viewer,
	Summary: "List the revisions that changed a definition, newest first, with their changes.",
}

// HistoryInput is the input of [History].
type HistoryInput struct {
	Page
	Kind  string    `query:"kind" help:"only revisions that changed this kind"`
	Name  string    `query:"name" help:"with kind, only revisions that changed this definition"`
	Diff  bool      `query:"diff" help:"include the changes to each definition"`
	Actor string    `query:"actor" help:"filter by account"`
	Q     string    `query:"q" help:"case-insensitive substring of the actor, the reason or a changed kind/name"`
	From  time.Time `query:"from" help:"start of the time range, inclusive ({time})"`
	To    time.Time `query:"to" help:"end of the time range, exclusive ({time})"`
}

// History is GET /history.
var History = wire.Op[HistoryInput, api.List[Revision]]{
	ID:      "history",
	Method:  http.MethodGet,
	Path:    "/history",
	Role:    odb.Viewer,
	Summary: "List revisions, newest first.",
}

// DiffInput is the input of [GetDiff].
type DiffInput struct {
	From *int64 `query:"from" required:"handler" help:"base revision; 0 is the empty ODB"`
	To   *int64 `query:"to" help:"target revision; defaults to the latest"`
}

// GetDiff is GET /diff.
var GetDiff = wire.Op[DiffInput, Diff]{
	ID:      "diff",
	Method:  http.MethodGet,
	Path:    "/diff",
	Role:    odb.Viewer,
	Summary: "Compare two revisions.",
}

// StateInput is the input of [GetState].
type StateInput struct {
	Revision *int64 `query:"revision" help:"defaults to the latest revision"`
}

// GetState is GET /state.
var GetState = wire.Op[StateInput, State]{
	ID:      "state",
	Method:  http.MethodGet,
	Path:    "/state",
	Role:    odb.Viewer,
	Summary: "Get all definitions as of a revision.",
}

// Rollback is POST /rollback.
var Rollback = wire.Op[wire.Body[RollbackRequest], Applied]{
	ID:      "rollback",
	Method:  http.MethodPost,
	Path:    "/rollback",
	Role:    odb.Developer,
	Effect:  wire.Destructive,
	DryRun:  true,
	Timeout: 2 * time.Minute,
	Summary: "Restore an earlier revision as a new revision. A dry run reports the changes, including deletions.",
}
