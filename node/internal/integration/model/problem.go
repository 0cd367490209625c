package model

// Problem is a validation error or a warning about a model.
type Problem struct {
	At      string            `json:"at"`   // such as targets.0.fields.2.value
	Code    string            `json:"code"` // selects the editor's translation
	Args    map[string]string `json:"args,omitempty"`
	Message string            `json:"message"`
	Warning bool              `json:"warning,omitempty"`
}
