package integrationapi

import "signalbox.internal/node/api"

// CodeRequest selects the starter code of a new package.
type CodeRequest struct {
	Name        string `json:"name"`
	Language    string `json:"language" jsonschema:"typescript or python"`
	Target      string `json:"target" jsonschema:"sql, http or file"`
	Connection  string `json:"connection,omitempty"`
	Driver      string `json:"driver,omitempty"`
	WithChannel bool   `json:"with_channel,omitempty" jsonschema:"for http in TypeScript: add the channel's name to the input"`
}

// Code is the starter code of a new package.
type Code struct {
	Files map[string]api.File `json:"files"`
}
