package definitionapi

import (
	"encoding/json"

	"signalbox.internal/node/api/base"
	"signalbox.internal/odb"
)

// Kind describes a type of definition.
type Kind struct {
	Name   string          `json:"name"`
	Title  string          `json:"title"`
	Help   string          `json:"help"`
	Fields []odb.Field     `json:"fields" jsonschema:"spec fields in display order"`
	Schema json.RawMessage `json:"schema" jsonschema:"JSON Schema of a spec"`
	Count  int             `json:"count" jsonschema:"number of definitions of this kind"`
	Fixed  bool            `json:"fixed,omitempty" jsonschema:"names are set in code, so definitions cannot be renamed"`
	Pings  bool            `json:"pings,omitempty" jsonschema:"definitions of this kind have a remote system that can be pinged"`
}

// CreateDefinition is a definition to be made.
type CreateDefinition struct {
	Name   string          `json:"name"`
	Spec   json.RawMessage `json:"spec" jsonschema:"must match the kind's schema; secrets may be plaintext and are encrypted before they are stored"`
	Reason string          `json:"reason,omitempty" jsonschema:"reason recorded in the change log"`
}

// UpdateDefinition replaces a spec.
type UpdateDefinition struct {
	Spec   json.RawMessage `json:"spec" jsonschema:"must match the kind's schema; secrets may be plaintext and are encrypted before they are stored"`
	Reason string          `json:"reason,omitempty" jsonschema:"reason recorded in the change log"`
}

// RenameDefinition gives a definition another name.
type RenameDefinition struct {
	Name   string `json:"name" jsonschema:"the new name"`
	Reason string `json:"reason,omitempty" jsonschema:"reason recorded in the change log"`
}

// Written is a definition after a write, and what became of it.
type Written struct {
	odb.Definition
	Changed  bool          `json:"changed" jsonschema:"false if the definition was already identical, in which case no revision is created"`
	Running  bool          `json:"running" jsonschema:"whether the responding node has already applied the revision"`
	Problems []odb.Problem `json:"problems,omitempty" jsonschema:"why the node cannot activate the definition"`
	Warnings []string      `json:"warnings,omitempty" jsonschema:"settings that are valid but ambiguous"`

	Consequences []base.Notice `json:"consequences,omitempty" jsonschema:"what the change does to callers, partners and stored data; a review should confirm each"`
	Notices      []base.Notice `json:"notices,omitempty" jsonschema:"the warnings that have a cause"`
}
