package api

// SupportPart is a part of the support bundle.
type SupportPart struct {
	Name  string `json:"name" jsonschema:"name used to exclude the part"`
	Files string `json:"files" jsonschema:"location in the bundle"`
	Help  string `json:"help" jsonschema:"description of the contents"`
}

// NodeText is what the process of a node told.
type NodeText struct {
	Node  string `json:"node"`
	Text  []byte `json:"text,omitempty"`
	Error string `json:"error,omitempty" jsonschema:"why no data was collected"`
}
