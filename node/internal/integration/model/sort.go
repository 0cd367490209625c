package model

// Sort is one criterion by which the elements of a list are ordered. Later ones decide between equal elements.
type Sort struct {
	Field      string `json:"field" holds:"path"`
	Descending bool   `json:"descending,omitempty"` // empty values are last in both directions
	Type       string `json:"type,omitempty"`       // default: the field's, if that is known
}
