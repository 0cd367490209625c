package service

import "encoding/json"

// API describes a service that reads an HTTP request and builds the response itself, such as an integration with
// replies. A channel neither validates nor converts a request by it, and shows no details of the service's failures.
type API struct {
	Body    json.RawMessage // the schema of the parsed request body; nil if it is unknown
	Params  []string        // the path parameters that it reads
	Query   []string        // the query parameters that it reads
	Replies []APIReply

	// Arguments is the schema of an object with the fields of the body and the parameters. It is nil if no such object
	// can stand for a request.
	Arguments json.RawMessage
	Fields    []string        // the members of Arguments that belong to the body
	Result    json.RawMessage // the schema of all successful replies; nil unless they are JSON of one type
}

// APIReply is one of the responses of an [API].
type APIReply struct {
	Name      string
	Status    int
	MediaType string          // empty without a body
	Schema    json.RawMessage // of the body
	Headers   []string
}

// CodeInvalidRecord is the code of an input that an integration has rejected. Its status is 422.
const CodeInvalidRecord = "invalid_record"
