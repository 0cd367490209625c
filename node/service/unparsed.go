package service

// Unparsed describes the input that an HTTP channel passes to a service with [Spec.Unparsed].
// The input is the request body without parameters.
type Unparsed struct {
	// Encoding is "json" if the input is the body itself, which is then valid JSON. Otherwise the
	// input is a string, and Encoding is "text" or "base64". It is empty if the channel has parsed
	// the body as usual, as it does with forms, blobs and spreadsheets.
	Encoding     string `json:"encoding"`
	Format       string `json:"format"`                 // the channel's body setting
	Merge        bool   `json:"merge"`                  // parameters are part of the service's input
	Channel      string `json:"channel"`                // its name
	Host         string `json:"host"`                   // the Host header
	RawQuery     string `json:"rawQuery"`               // as received
	ResponseType string `json:"responseType"`           // the Content-Type among the channel's headers
	SecurityType string `json:"securityType,omitempty"` // the type of the security definition that the caller matched
}
