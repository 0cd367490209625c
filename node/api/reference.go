package api

// Reference is a definition that refers to another.
type Reference struct {
	Kind    string `json:"kind"`
	Name    string `json:"name"`
	Pointer string `json:"pointer" jsonschema:"location of the reference in the spec; empty for a reference in code"`
	Code    string `json:"code,omitempty" jsonschema:"file:line of the reference in the service's code"`
}
