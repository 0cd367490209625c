// Package outcomeapi declares the admin operations for unknown outcomes.
package outcomeapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// The values of [OnceRecord.Withheld] and [jobapi.Run.Withheld].
const (
	WithheldRole     = "role"     // the caller's role is below messages.read_role
	WithheldSettings = "settings" // messages.content=none or messages.redact applies
	WithheldKey      = "key"      // the node lacks the encryption key
)

// ListOnceInput is the input of [ListOnce].
type ListOnceInput struct {
	Lost    bool       `query:"lost" help:"only unknown outcomes, including those of device writes and, listed last, of workflow steps"`
	Service string     `query:"service" help:"filter by service"`
	Limit   wire.Limit `query:"limit" help:"maximum number of results; default 100, at most 1000"`
	After   string     `query:"after" help:"next from the previous page"`
}

// ListOnce is GET /once.
var ListOnce = wire.Op[ListOnceInput, api.List[OnceRecord]]{
	ID:      "listOnce",
	Method:  http.MethodGet,
	Path:    "/once",
	Role:    odb.Support,
	Summary: "List the records of ctx.once by key, without their results. The value of a device write requires messages.read_role, and reading it is audited. Paginated.",
}

// SettleOnce is POST /once/settle.
var SettleOnce = wire.Op[wire.Body[OnceDecision], OnceDecided]{
	ID:      "settleOnce",
	Method:  http.MethodPost,
	Path:    "/once/settle",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	Timeout: 2 * time.Minute,
	Summary: "Record that an operation with an unknown outcome happened, and resend its messages. Returns 409 if it was already decided.",
}

// ReleaseOnce is POST /once/release.
var ReleaseOnce = wire.Op[wire.Body[OnceDecision], OnceDecided]{
	ID:      "releaseOnce",
	Method:  http.MethodPost,
	Path:    "/once/release",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	Timeout: 2 * time.Minute,
	Summary: "Record that an operation did not happen, and resend its messages, which run it again. Returns 409 if it was already decided.",
}
