package wire

import (
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/timetable"
)

// Op declares an operation. In is a struct whose tags say where each field is in the request;
// see [Field]. Out is the JSON response, [None] or [Raw].
type Op[In, Out any] Spec

// Spec is the part of an operation that does not depend on its types.
type Spec struct {
	_ [0]func() // makes it incomparable, so that the binary has no equality function for each operation

	ID      string   // the OpenAPI operation ID, the audit log's action and the TypeScript function's name
	Method  string   // the HTTP method
	Path    string   // below /api/v1, with parameters in braces
	Role    odb.Role // the minimum role; empty if the operation requires no authentication
	Summary string

	// Effect is required for POST and PUT. The desktop app's rules are generated from it.
	Effect     Effect
	DryRun     bool   // "dry_run": true in the body makes the request read-only
	ReadOnlyAt string // a special case of Path that is read-only

	Status   int                 // of a success; by default 200, or 204 if Out is None
	Media    string              // the media type of the response if Out is Raw
	MaxBody  int64               // in bytes; by default SmallBody
	TooLarge string              // replaces the message for a body that exceeds MaxBody
	Timeout  time.Duration       // by default one minute
	Times    timetable.Direction // of relative times in the request; by default the past
	Audit    Audit
}

// Effect is what a request can do to a cluster.
type Effect string

// The effects.
const (
	ReadOnly    Effect = "read-only"
	Mutating    Effect = "mutating"
	Destructive Effect = "destructive" // can delete data, roll back, interrupt work or revoke access
)

// Audit says which requests the audit log records, in addition to those that access control rejects.
type Audit int

// The values of [Spec.Audit].
const (
	AuditWrites Audit = iota // all requests, unless the method is GET
	AuditReads               // also a GET, once per minute for each caller and subject
	AuditDenied              // no others; for a POST that is sent frequently and changes no configuration
)

// Usual values of [Spec.MaxBody].
const (
	SmallBody = 1 << 20
	InputBody = 16 << 20
	LargeBody = 64 << 20
)

// None is an input without parameters, or a response without a body.
type None struct{}

// Raw is a response that is not JSON of a declared type.
type Raw struct {
	ContentType string
	Body        []byte
}

// Limit is the query parameter for the size of a page. A handler gets 100 if it is absent or 0.
// More than 1000 is rejected.
type Limit int

// Name is an input whose only parameter is {name} in the path.
type Name struct {
	Name string `path:"name"`
}

// ID is an input whose only parameter is {id} in the path.
type ID struct {
	ID string `path:"id"`
}

// Body is an input that has only a JSON body.
type Body[T any] struct {
	Body T `body:"json"`
}

// WithBody returns the input that has this body.
func WithBody[T any](body T) Body[T] { return Body[T]{Body: body} }

// NameAndBody is an input with {name} in the path and a JSON body.
type NameAndBody[T any] struct {
	Name string `path:"name"`
	Body T      `body:"json"`
}

// WithNameAndBody returns the input that has this name and body.
func WithNameAndBody[T any](name string, body T) NameAndBody[T] {
	return NameAndBody[T]{Name: name, Body: body}
}
