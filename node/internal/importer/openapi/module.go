package openapi

import (
	"cmp"
	"net/url"
	"strings"
)

// BlobSchema is the name of a predefined schema, which stands for the SDK's Blob.
const BlobSchema = "#blob"

// Module writes the types and names of a client for another kind of API description.
type Module struct{ g *generator }

// NewModule takes JSON Schemas by name, and the identifiers that the client declares itself.
func NewModule(schemas map[string]any, reserved ...string) *Module {
	schemas[BlobSchema] = true
	g := &generator{root: node{value: map[string]any{"$defs": schemas}}, names: reservedNames()}
	g.types = map[string]*namedType{"/$defs/" + BlobSchema: {name: "Blob", definition: "Blob"}}
	for _, name := range reserved {
		g.names[name] = 1
	}
	return &Module{g}
}

// Ref returns a reference to a schema of a [Module].
func Ref(name string) map[string]any {
	return map[string]any{"$ref": "#/$defs/" + url.PathEscape(escapePointer.Replace(name))}
}

// Type returns the TypeScript type of a schema.
func (m *Module) Type(schema map[string]any) string { return m.g.typeOf(node{value: schema}, scope{}) }

// Function returns an unused identifier for an operation.
func (m *Module) Function(name string) string { return m.g.names.unique(name, false) }

// Declarations returns the named types that [Module.Type] has used, and false if they are too large.
func (m *Module) Declarations() (source string, complete bool) {
	source = m.g.declarations()
	return source, !m.g.exhausted()
}

// ModuleName returns the name of a connection as part of a file or service name.
func ModuleName(connection string) string {
	return cmp.Or(strings.ToLower(strings.Join(words(connection), "-")), "api")
}

// Literal returns a TypeScript string literal.
func Literal(text string) string { return literal(text) }

// Plain shortens text to one line without control characters.
func Plain(text string) string { return plain(text) }
