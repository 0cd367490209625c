// Package mail is the target that sends mails, with the results as their text, as a table or as an attachment.
package mail

import (
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/target/output"
)

// Options are the settings of a mail target.
type Options struct {
	Connection string          `json:"connection"`
	Attachment *output.Options `json:"attachment,omitzero"` // it is for a spreadsheet by default
	// Table shows the rows in the body, instead of attaching them.
	Table *Table `json:"table,omitzero"`
	// Envelope returns {to, cc, subject, text, footer} for an attachment or a table per run. Otherwise each result has
	// these fields. Each recipient is one address; empty ones are omitted. footer is the text below a table.
	Envelope pipeline.MetaFunc[any] `json:"-"`
}

// Table has the settings of a table in a mail.
type Table struct {
	Columns []string `json:"columns,omitzero"` // with nil, the fields of the rows
}
