package api

import (
	"encoding/json"

	"signalbox.internal/node/api/base"
)

// The values of [BrowseItem.Class].
const (
	BrowseObject   = base.BrowseObject
	BrowseVariable = base.BrowseVariable
)

// BrowseRequest selects a page of the children of a node in an OPC UA server's address space.
type BrowseRequest = base.BrowseRequest

// BrowseResult is a page of children, in the server's order.
type BrowseResult = base.BrowseResult

// BrowseItem is an object or a variable. Both can have children.
type BrowseItem = base.BrowseItem

// ServerCertificate is an unverified certificate. Compare a fingerprint with the one that the
// device shows before trusting it.
type ServerCertificate = base.ServerCertificate

// ClientCertificate has new values for opcua.certificate and opcua.key.
type ClientCertificate struct {
	Certificate string          `json:"certificate" jsonschema:"self-signed, in PEM"`
	Key         json.RawMessage `json:"key" jsonschema:"reference to the encrypted key; valid only in the connection with the requested name"`
}
