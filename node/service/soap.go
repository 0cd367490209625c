package service

import "encoding/json"

// SOAPInfo describes the request of a channel with body=soap. The input of the call is the content
// of the body.
type SOAPInfo struct {
	Operation string          `json:"operation"` // without a WSDL, the local name of the body element
	Action    string          `json:"action"`    // as sent by the client; may be empty
	Version   string          `json:"version"`   // "1.1" or "1.2"
	Headers   json.RawMessage `json:"headers"`   // an object of the SOAP headers by local name, without WS-Security
}
