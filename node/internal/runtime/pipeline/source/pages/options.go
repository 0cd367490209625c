package pages

import (
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/source/notation"
	"signalbox.internal/node/internal/runtime/pipeline/source/parent"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// Options are the settings of a request that returns JSON.
type Options struct {
	Connection string                           `json:"connection"`
	Path       string                           `json:"path,omitzero"`
	Params     pipeline.MetaFunc[*value.Object] `json:"-"` // may be nil
	// Records is the list in the response. By default, the response is the list or the only record.
	Records pipeline.Path `json:"records,omitzero"`
	// AllowPartial accepts a response that announces further records, or reports an error in addition to its records.
	AllowPartial bool              `json:"allowPartial,omitzero"`
	Paging       *Paging           `json:"paging,omitzero"`
	Parent       parent.Settings   `json:"parent,omitzero"`
	Notations    []notation.Column `json:"notations,omitzero"`
}

// Paging says how to request the next page.
type Paging struct {
	Style     string        `json:"style"`          // page, offset, cursor, url or link
	Param     string        `json:"param,omitzero"` // defaults to the name of the style
	Start     *int          `json:"start,omitzero"`
	Next      pipeline.Path `json:"next,omitzero"`
	SizeParam string        `json:"sizeParam,omitzero"`
	Size      int           `json:"size,omitzero"`
	MaxPages  int           `json:"maxPages,omitzero"`

	// InBody and SizeInBody are the paths of Param and SizeParam, if those are in the request's body.
	InBody     []string `json:"inBody,omitzero"`
	SizeInBody []string `json:"sizeInBody,omitzero"`
}
