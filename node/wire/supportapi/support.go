package supportapi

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

// NodeSetting is a setting that a node was started with.
type NodeSetting struct {
	Key      string `json:"key" jsonschema:"key in node.toml"`
	Value    string `json:"value" jsonschema:"effective value, without credentials"`
	Source   string `json:"source" jsonschema:"default, file, environment or flag"`
	Location string `json:"location,omitempty" jsonschema:"line of the file, variable or flag; for a default, what it is derived from"`
	Help     string `json:"help" jsonschema:"description of the setting"`
}
