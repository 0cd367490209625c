// Package mail is the target that sends mails, with the results as their text, as a table or as an attachment.
package mail

import (
	"cmp"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/target/output"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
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

// New returns a writer that sends one mail per attachment or table, or per result if there is neither. A retry has the
// same Message-ID.
func New(options Options) pipeline.Writer {
	o := &options
	var attachment, table any
	if o.Attachment != nil {
		o.Attachment = new(*o.Attachment)
		o.Attachment.For = cmp.Or(o.Attachment.For, output.Spreadsheet)
		attachment = o.Attachment.Settings()
	}
	if o.Table != nil {
		table = o.Table
	}
	writer := o.writer()
	if writer.Run != nil {
		writer.Run.Arrived, writer.Run.RequireSettled = o.arrived, o.requireSettled
	}
	writer.Intent = &pipeline.Intent{
		Kind: "mail", Settings: value.Of("connection", o.Connection, "attachment", attachment, "table", table), OfRun: o.ofRun,
	}
	if o.Attachment != nil {
		writer.Intent.Render = o.Attachment.Render()
	}
	return writer
}

func (o *Options) writer() pipeline.Writer {
	switch {
	case o.Table != nil && o.Envelope != nil:
		return pipeline.Writer{Run: &pipeline.RunWriter{Start: o.startTablePerRun}}
	case o.Table != nil:
		return pipeline.Writer{Request: &pipeline.RequestWriter{Start: o.startTablePerRecord}, Check: o.checkTable, Show: o.showTable}
	case o.Attachment == nil:
		check := func(_ *pipeline.Run, result any) error { return checkEnvelope(result) }
		return pipeline.Writer{Request: &pipeline.RequestWriter{Start: o.startText}, Check: check}
	}
	writer := output.New(*o.Attachment, o.startAttachments)
	if writer.Run == nil && o.Envelope == nil {
		checkFile := writer.Check
		writer.Check = func(run *pipeline.Run, result any) error {
			if err := checkEnvelope(result); err != nil {
				return err
			}
			return checkFile(run, result)
		}
	}
	return writer
}

// envelopeOfRun returns the checked envelope of the whole run, or nil if each result has one.
func (o *Options) envelopeOfRun(run *pipeline.Run) (*value.Object, error) {
	if o.Envelope == nil {
		return nil, nil
	}
	envelope, err := o.Envelope(run, run.Meta)
	if err != nil || envelope == nil {
		return nil, err
	}
	return value.AsObject(envelope), checkEnvelope(envelope)
}

func (o *Options) ofRun(run *pipeline.Run) (*value.Object, error) {
	envelope, err := o.envelopeOfRun(run)
	var name any
	if err == nil && o.Attachment != nil && o.Attachment.Name != nil {
		name, err = o.Attachment.RunFileName(run)
	}
	return envelope.With("name", name), err
}

func (o *Options) startText(run *pipeline.Run) (pipeline.Send, error) {
	return func(result any, key, _ string) (any, error) {
		return nil, o.sendOfRecord(run, value.AsObject(result), key, nil)
	}, nil
}

func (o *Options) startAttachments(run *pipeline.Run) (output.Deliver, error) {
	envelope, err := o.envelopeOfRun(run)
	return func(file service.Blob, key string, result any) error {
		if envelope == nil {
			return o.sendOfRecord(run, value.AsObject(result), key, &file)
		}
		return o.sendOfRun(run, envelope, key, &file)
	}, err
}

func (o *Options) startTablePerRun(run *pipeline.Run) (*pipeline.Collector, error) {
	envelope, err := o.envelopeOfRun(run)
	if err != nil {
		return nil, run.Failing(err)
	}
	rows := &tableRows{table: o.Table}
	return &pipeline.Collector{
		Add:    func(results []any) error { return run.Failing(rows.add(results)) },
		Finish: func(key string) error { return run.Failing(o.sendOfRun(run, rows.grid().in(envelope), key, nil)) },
	}, nil
}

func (o *Options) rowsOf(run *pipeline.Run, result any) (*tableRows, error) {
	first, err := output.FirstRows(run, result, maxRows+1)
	if err != nil {
		return nil, err
	}
	rows := &tableRows{table: o.Table}
	return rows, rows.add(first)
}

func (o *Options) checkTable(run *pipeline.Run, result any) error {
	if err := checkEnvelope(result); err != nil {
		return err
	}
	_, err := o.rowsOf(run, result)
	return err
}

func (o *Options) showTable(run *pipeline.Run, result any) (any, error) {
	rows, err := o.rowsOf(run, result)
	if err != nil {
		return nil, err
	}
	return value.AsObject(result).Without("content", "spooled").With("table", value.From(rows.grid())), nil
}

func (o *Options) startTablePerRecord(run *pipeline.Run) (pipeline.Send, error) {
	return func(result any, key, _ string) (any, error) {
		rows, err := o.rowsOf(run, result)
		if err != nil {
			return nil, err
		}
		return nil, o.sendOfRecord(run, rows.grid().in(value.AsObject(result)), key, nil)
	}, nil
}
