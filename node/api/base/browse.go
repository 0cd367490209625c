package base

import (
	"encoding/json"
	"time"
)

// The values of [BrowseItem.Class].
const (
	BrowseObject   = "object"
	BrowseVariable = "variable"
)

// BrowseRequest selects a page of the children of a node in an OPC UA server's address space.
type BrowseRequest struct {
	Parent string `json:"parent,omitempty" jsonschema:"OPC UA node ID; by default, the Objects folder"`
	Node   string `json:"node,omitempty" jsonschema:"the cluster node that contacts the server; by default, the responding one"`
	Search string `json:"search,omitempty" jsonschema:"case-insensitive substring of a child's name or node ID"`
	Offset int    `json:"offset,omitempty" jsonschema:"next from the previous page"`
	Limit  int    `json:"limit,omitempty" jsonschema:"maximum number of items; default 200, at most 1000"`
}

// BrowseResult is a page of children, in the server's order.
type BrowseResult struct {
	Node      string             `json:"node" jsonschema:"the cluster node that contacted the server"`
	Items     []BrowseItem       `json:"items"`
	Next      int                `json:"next,omitempty" jsonschema:"offset of the next page; absent on the last one"`
	Error     string             `json:"error,omitempty" jsonschema:"why the list is missing or incomplete"`
	Untrusted *ServerCertificate `json:"untrusted,omitempty" jsonschema:"the server's certificate, if it does not match opcua.fingerprint"`
}

// BrowseItem is an object or a variable. Both can have children.
type BrowseItem struct {
	ID       string          `json:"id" jsonschema:"node ID for services and channels, with the namespace URI if the server has one"`
	Name     string          `json:"name"`
	Class    string          `json:"class" jsonschema:"object or variable; the remaining fields describe variables"`
	Type     string          `json:"type,omitempty" jsonschema:"data type, such as Double, or Float[] for an array"`
	Value    json.RawMessage `json:"value,omitempty" jsonschema:"current value; absent if the quality is bad or the value exceeds 1KiB"`
	Quality  string          `json:"quality,omitempty" jsonschema:"good, uncertain or bad"`
	Status   string          `json:"status,omitempty" jsonschema:"name of the OPC UA status code"`
	Note     string          `json:"note,omitempty" jsonschema:"why the value is absent or partial, if the status does not say"`
	Writable bool            `json:"writable,omitempty" jsonschema:"the server lets the connection's user write it"`
}

// ServerCertificate is an unverified certificate. Compare a fingerprint with the one that the
// device shows before trusting it.
type ServerCertificate struct {
	Subject string    `json:"subject"`
	SHA256  string    `json:"sha256" jsonschema:"in hexadecimal; the value for opcua.fingerprint"`
	SHA1    string    `json:"sha1" jsonschema:"in hexadecimal; most devices show this as the thumbprint"`
	Until   time.Time `json:"until"`
	Changed bool      `json:"changed,omitempty" jsonschema:"the connection trusts a different certificate"`
}
