package integrationapi

import (
	"net/http"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// Memory describes what the step changed of an integration remembers.
type Memory struct {
	Key   []string `json:"key" jsonschema:"the paths of the key's fields"`
	Keys  int      `json:"keys" jsonschema:"the number of remembered keys"`
	Limit int      `json:"limit" jsonschema:"the maximum number of keys"`
}

// ForgetRequest selects the keys to forget. It has either all or key.
type ForgetRequest struct {
	All bool     `json:"all,omitempty"`
	Key []string `json:"key,omitempty" jsonschema:"one value for each field of the key"`
}

// Forgotten is the result of a [ForgetRequest].
type Forgotten struct {
	Keys int `json:"keys" jsonschema:"the number of keys that were forgotten"`
}

// The values of [MemoryNotice.Effect].
const (
	MemoryOutdated = "outdated"
	MemoryRestarts = "restarts"
	MemoryDeleted  = "deleted"
)

// MemoryNotice tells how a save affects the remembered keys.
type MemoryNotice struct {
	Keys   int    `json:"keys" jsonschema:"the number of remembered keys"`
	Effect string `json:"effect" jsonschema:"outdated: the keys become unconfirmed; restarts: every record counts as changed once; deleted: the step was removed"`
}

// ShowIntegrationMemory is GET /integrations/{name}/memory.
var ShowIntegrationMemory = wire.Op[wire.Name, Memory]{
	ID:      "showIntegrationMemory",
	Method:  http.MethodGet,
	Path:    "/integrations/{name}/memory",
	Role:    odb.Viewer,
	Summary: "Get the number of keys that an integration remembers between runs.",
}

// ForgetIntegrationKeys is POST /integrations/{name}/forget.
var ForgetIntegrationKeys = wire.Op[wire.NameAndBody[ForgetRequest], Forgotten]{
	ID:      "forgetIntegrationKeys",
	Method:  http.MethodPost,
	Path:    "/integrations/{name}/forget",
	Role:    odb.Operator,
	Effect:  wire.Destructive,
	Summary: "Forget one or all keys that an integration remembers, so that their next records are delivered.",
}
