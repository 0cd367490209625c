package message

import (
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/source/reader"
)

// Options say how a message is split into records. The default format is json.
type Options struct {
	reader.Settings

	// Base64 means that text input is the content in base64, as from a channel with body=binary.
	Base64      bool     `json:"base64,omitzero"`
	Attachments string   `json:"attachments,omitzero"` // a pattern for the names of those that are read
	MinRecords  int      `json:"minRecords,omitzero"`
	Expect      []string `json:"expect,omitzero"` // the columns that a table must have

	// Only and OnlyFiles are the leading filters that use only metadata, and may be nil. They also remain steps, so a
	// preview shows the records that they skip. OnlyFiles uses the name of a file or an attachment.
	Only      pipeline.MetaFunc[bool] `json:"-"`
	OnlyFiles pipeline.MetaFunc[bool] `json:"-"`
}
