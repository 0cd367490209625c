package trace

// Correction is an operator's edit of a failed message's input.
type Correction struct {
	By       string `json:"by"`             // the account
	Type     string `json:"type,omitempty"` // media type of both texts; empty: JSON
	Original []byte `json:"original"`
	Edited   []byte `json:"edited"`
	// Body is set if the texts are the message's body, which its channel decodes. Otherwise they are
	// the service's input.
	Body bool `json:"body,omitempty"`
}
