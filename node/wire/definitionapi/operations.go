// Package definitionapi declares the admin operations for kinds and single definitions.
package definitionapi

import (
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/odb"
)

// ListKinds is GET /kinds.
var ListKinds = wire.Op[wire.None, api.List[Kind]]{
	ID:      "listKinds",
	Method:  http.MethodGet,
	Path:    "/kinds",
	Role:    odb.Viewer,
	Summary: "List the definition kinds with their fields and schemas.",
}

// ShowKindInput is the input of [ShowKind].
type ShowKindInput struct {
	Kind string `path:"kind"`
}

// ShowKind is GET /kinds/{kind}.
var ShowKind = wire.Op[ShowKindInput, Kind]{
	ID:      "showKind",
	Method:  http.MethodGet,
	Path:    "/kinds/{kind}",
	Role:    odb.Viewer,
	Summary: "Get a definition kind.",
}

// ListDefinitionsInput is the input of [ListDefinitions].
type ListDefinitionsInput struct {
	Kind  string     `path:"kind"`
	Q     string     `query:"q" help:"case-insensitive substring of the name or of a value in the spec"`
	Sort  string     `query:"sort" help:"name, version or updated; prefix with - for descending order"`
	Limit wire.Limit `query:"limit" help:"maximum number of results; default 100, at most 1000"`
	After string     `query:"after" help:"next from the previous page"`
}

// ListDefinitions is GET /definitions/{kind}.
var ListDefinitions = wire.Op[ListDefinitionsInput, api.List[odb.Definition]]{
	ID:      "listDefinitions",
	Method:  http.MethodGet,
	Path:    "/definitions/{kind}",
	Role:    odb.Viewer,
	Summary: "List the definitions of a kind. Paginated. Secrets are returned as references, never in plaintext.",
}

// CreateDefinitionInput is the input of [CreateDefinitionOp].
type CreateDefinitionInput struct {
	Kind string           `path:"kind"`
	Body CreateDefinition `body:"json"`
}

// CreateDefinitionOp is POST /definitions/{kind}.
var CreateDefinitionOp = wire.Op[CreateDefinitionInput, Written]{
	ID:      "createDefinition",
	Method:  http.MethodPost,
	Path:    "/definitions/{kind}",
	Role:    odb.Developer,
	Effect:  wire.Mutating,
	Status:  http.StatusCreated,
	MaxBody: 4 * wire.SmallBody,
	Summary: "Create a definition.",
}

// Key is an input that identifies a definition.
type Key struct {
	Kind string `path:"kind"`
	Name string `path:"name"`
}

// ShowDefinition is GET /definitions/{kind}/{name}.
var ShowDefinition = wire.Op[Key, odb.Definition]{
	ID:      "showDefinition",
	Method:  http.MethodGet,
	Path:    "/definitions/{kind}/{name}",
	Role:    odb.Viewer,
	Summary: "Get a definition. The ETag is its version. Secrets are returned as references, never in plaintext.",
}

// PutDefinitionInput is the input of [PutDefinition].
type PutDefinitionInput struct {
	Kind        string           `path:"kind"`
	Name        string           `path:"name"`
	IfMatch     string           `header:"If-Match" help:"ETag of the definition that the change is based on; a stale ETag causes a conflict"`
	IfNoneMatch string           `header:"If-None-Match" help:"* creates the definition only if it does not exist"`
	Body        UpdateDefinition `body:"json"`
}

// PutDefinition is PUT /definitions/{kind}/{name}.
var PutDefinition = wire.Op[PutDefinitionInput, Written]{
	ID:      "putDefinition",
	Method:  http.MethodPut,
	Path:    "/definitions/{kind}/{name}",
	Role:    odb.Developer,
	Effect:  wire.Mutating,
	MaxBody: 4 * wire.SmallBody,
	Summary: "Replace a definition with If-Match, or create it (201) with If-None-Match: *. One of the two headers is required.",
}

// DeleteDefinitionInput is the input of [DeleteDefinition].
type DeleteDefinitionInput struct {
	Kind    string `path:"kind"`
	Name    string `path:"name"`
	IfMatch string `header:"If-Match" required:"handler" help:"ETag of the definition that the change is based on; a stale ETag causes a conflict"`
	Reason  string `header:"X-Change-Reason" help:"percent-encoded reason recorded in the change log"`
}

// DeleteDefinition is DELETE /definitions/{kind}/{name}.
var DeleteDefinition = wire.Op[DeleteDefinitionInput, revisionapi.Applied]{
	ID:      "deleteDefinition",
	Method:  http.MethodDelete,
	Path:    "/definitions/{kind}/{name}",
	Role:    odb.Developer,
	Summary: "Delete a definition that no other definition references.",
}

// RenameDefinitionInput is the input of [RenameDefinitionOp].
type RenameDefinitionInput struct {
	Kind    string           `path:"kind"`
	Name    string           `path:"name"`
	IfMatch string           `header:"If-Match" required:"handler" help:"ETag of the definition that the change is based on; a stale ETag causes a conflict"`
	Body    RenameDefinition `body:"json"`
}

// RenameDefinitionOp is POST /definitions/{kind}/{name}/rename.
var RenameDefinitionOp = wire.Op[RenameDefinitionInput, Written]{
	ID:      "renameDefinition",
	Method:  http.MethodPost,
	Path:    "/definitions/{kind}/{name}/rename",
	Role:    odb.Developer,
	Effect:  wire.Mutating,
	Summary: "Rename a definition. References to it are updated in the same revision.",
}

// ReviewSettingInput is the input of [ReviewSetting].
type ReviewSettingInput struct {
	Kind string          `path:"kind"`
	Name string          `path:"name"`
	Body SettingDecision `body:"json"`
}

// SettingDecision decides the setting of a definition that the to-do list has.
type SettingDecision struct {
	Adopt bool `json:"adopt" jsonschema:"true: store the safe value; false: keep the pinned value"`
}

// ReviewSetting is POST /definitions/{kind}/{name}/review.
var ReviewSetting = wire.Op[ReviewSettingInput, Written]{
	ID:      "reviewSetting",
	Method:  http.MethodPost,
	Path:    "/definitions/{kind}/{name}/review",
	Role:    odb.Developer,
	Effect:  wire.Mutating,
	Summary: "Decide a definition's setting in the to-do list: adopt the safe value, or keep the pinned one. The response is 409 if it is already decided.",
}

// ListReferences is GET /definitions/{kind}/{name}/references.
var ListReferences = wire.Op[Key, api.List[api.Reference]]{
	ID:      "listReferences",
	Method:  http.MethodGet,
	Path:    "/definitions/{kind}/{name}/references",
	Role:    odb.Viewer,
	Summary: "List the references to a definition.",
}
