package keyapi

// KeyRotation says how far a change of gossip keys came.
type KeyRotation struct {
	Key      string      `json:"key" jsonschema:"ID of the new key"`
	Complete bool        `json:"complete" jsonschema:"every node uses the new key and has removed the old ones"`
	Nodes    []KeyedNode `json:"nodes"`
}

// KeyedNode is a node in a change of gossip keys.
type KeyedNode struct {
	Name  string   `json:"name"`
	Keys  []string `json:"keys" jsonschema:"key IDs, the active key first"`
	Error string   `json:"error,omitempty"`
}
