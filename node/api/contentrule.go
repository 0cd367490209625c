package api

// ContentRule says which content of a run must not be shown.
type ContentRule struct {
	Redact []string `json:"redact,omitempty"`
	Hidden bool     `json:"hidden,omitempty"`
}
