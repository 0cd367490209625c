package deviceapi

import "encoding/json"

// ClientCertificate has new values for opcua.certificate and opcua.key.
type ClientCertificate struct {
	Certificate string          `json:"certificate" jsonschema:"self-signed, in PEM"`
	Key         json.RawMessage `json:"key" jsonschema:"reference to the encrypted key; valid only in the connection with the requested name"`
}
