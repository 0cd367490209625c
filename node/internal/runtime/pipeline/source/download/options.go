package download

import (
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/source/message"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// Options are the settings of a request whose response is a file.
type Options struct {
	message.Options

	Connection   string                           `json:"connection"`
	Path         string                           `json:"path,omitzero"`
	Params       pipeline.MetaFunc[*value.Object] `json:"-"`                     // may be nil
	AllowPartial bool                             `json:"allowPartial,omitzero"` // accepts a response that may be incomplete
	// Extensions are those of the names under which targets store the file unchanged. Its content must fit them.
	Extensions []string `json:"extensions,omitzero"`
	// Probe is for the editor: the only record describes the response, and has its start.
	Probe bool `json:"probe,omitzero"`
}
