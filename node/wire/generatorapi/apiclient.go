package generatorapi

// GenerateClientRequest asks for a TypeScript client of an HTTP API or a SOAP service.
type GenerateClientRequest struct {
	Name      string `json:"name" jsonschema:"name of the outgoing connection that the client calls"`
	Document  string `json:"document,omitempty" jsonschema:"OpenAPI 3.0 or 3.1 document as JSON or YAML; at most 16 MiB"`
	WSDL      bool   `json:"wsdl,omitempty" jsonschema:"use the WSDL that is stored in the connection, instead of document and operation"`
	Operation string `json:"operation,omitempty" jsonschema:"function of the operation whose request fields are returned"`
}

// GeneratedClient is the result of a [GenerateClientRequest].
type GeneratedClient struct {
	Title          string            `json:"title"`
	URL            string            `json:"url,omitempty" jsonschema:"the document's first absolute server URL"`
	Authentication []string          `json:"authentication" jsonschema:"how to configure each security scheme of the document"`
	Operations     []ClientOperation `json:"operations"`
	Path           string            `json:"path" jsonschema:"path of the client in a package"`
	Source         string            `json:"source"`
	Example        map[string]string `json:"example" jsonschema:"a service that uses the client, and its test, by path"`
	Warnings       []string          `json:"warnings" jsonschema:"what was skipped or left untyped; the first 100"`
	Fields         []ClientField     `json:"fields,omitempty" jsonschema:"the scalar values that the requested operation accepts; at most 300"`
	MoreFields     bool              `json:"more_fields,omitempty" jsonschema:"optional fields were omitted to stay within the limit"`
}

// ClientOperation is a function of a [GeneratedClient].
type ClientOperation struct {
	Function  string `json:"function"`
	Method    string `json:"method"`
	Path      string `json:"path"`
	Summary   string `json:"summary,omitempty"`
	MediaType string `json:"media_type,omitempty" jsonschema:"media type of the request body"`
}

// ClientField is a scalar value in the request of a [ClientOperation].
type ClientField struct {
	Path      []any    `json:"path" jsonschema:"path, query, headers or body, followed by names; 0 stands for the elements of a list"`
	Type      string   `json:"type" jsonschema:"text, integer, decimal, date, dateTime or boolean"`
	Required  bool     `json:"required,omitempty" jsonschema:"the value and everything that encloses it are required"`
	MaxLength int      `json:"max_length,omitempty"`
	Values    []string `json:"values,omitempty" jsonschema:"the allowed values, if there are at most 20"`
}
