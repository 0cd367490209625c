package model

import "signalbox.internal/odb/message"

// Problem is a validation error or a warning about a model.
type Problem struct {
	At      string            `json:"at"`   // such as targets.0.fields.2.value
	Code    string            `json:"code"` // selects the editor's translation
	Args    map[string]string `json:"args,omitempty"`
	Message string            `json:"message"`
	Warning bool              `json:"warning,omitempty"`

	// Cause is set if the message is that of a definition's field, such as a setting of the source's channel.
	Cause *message.Cause `json:"cause,omitempty"`
}
