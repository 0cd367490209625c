package output

import (
	"regexp"
	"strconv"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/field"
	"signalbox.internal/node/internal/runtime/pipeline/layout"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// maxShown is the number of a large group's rows that a preview shows.
const maxShown = 100

// Deliver delivers a finished file. result is nil for the file of a whole run.
type Deliver func(file service.Blob, key string, result any) error

// folderOrPGPExtension matches what the name inside a protected file lacks.
var folderOrPGPExtension = regexp.MustCompile(`(?i)^.*/|\.(pgp|gpg|asc)$`)

type writer struct {
	Options
	charset     string // of the blob's text; empty unless one is set
	destination func(run *pipeline.Run) (Deliver, error)

	lines   *layout.Layout   // of fixed or csv, if it has one
	checked *layout.Writer   // for the rows that are checked
	sheets  []*layout.Layout // by the index of a workbook's part; nil for one without
}

func newWriter(options Options) *writer {
	w := &writer{Options: options, charset: charsetOf(&options)}
	if w.Format == "xlsx" {
		w.prepareSheets()
	} else if w.Layout != nil {
		w.lines = layout.New(w.Layout)
		w.checked = w.newLineWriter()
	}
	return w
}

// New returns a writer that builds files, and passes them to the function that start returns.
func New(options Options, start func(run *pipeline.Run) (Deliver, error)) pipeline.Writer {
	w := newWriter(options)
	w.destination = start
	if w.Name == nil {
		return pipeline.Writer{Request: &pipeline.RequestWriter{Start: w.startPerRecord}, Check: w.checkFile, Show: w.showFile}
	}
	show := func(_ *pipeline.Run, row any) (any, error) { return w.show(row) }
	return pipeline.Writer{Run: &pipeline.RunWriter{Start: w.startPerRun}, Check: w.checkRow, Show: show}
}

// RunFileName returns the name of a file of the whole run. A resend and a further part have their own.
func (o *Options) RunFileName(run *pipeline.Run) (string, error) {
	name, err := o.Name(run, run.Meta)
	if err == nil {
		name, err = field.CheckName(name)
	}
	if err != nil {
		return "", run.Failing(err)
	}
	if run.Resend != "" {
		name = field.WithSuffix(name, run.Resend)
	}
	if run.Part > 1 {
		name = field.WithSuffix(name, strconv.Itoa(run.Part))
	}
	return name, nil
}

func (w *writer) startPerRun(run *pipeline.Run) (*pipeline.Collector, error) {
	name, err := w.RunFileName(run)
	if err != nil {
		return nil, err
	}
	deliver, err := w.destination(run)
	if err != nil {
		return nil, run.Failing(err)
	}
	frame, err := w.frameOfRun(run)
	if err != nil {
		return nil, run.Failing(err)
	}
	file, err := w.begin(run, new([]byte), false, run.Meta.Text("run")+" "+name, frame)
	if err != nil {
		return nil, err
	}
	finish := func(key string) error {
		blob, err := file.finish()
		if err != nil {
			return run.Failing(err)
		}
		defer run.Blobs.Release(blob)
		return w.protect(run, blob, name, func(named service.Blob) error { return run.Failing(deliver(named, key, nil)) })
	}
	return &pipeline.Collector{Add: func(rows []any) error { return run.Failing(file.add(rows)) }, Finish: finish}, nil
}

func (w *writer) startPerRecord(run *pipeline.Run) (pipeline.Send, error) {
	deliver, err := w.destination(run)
	if err != nil {
		return nil, err
	}
	var buffer []byte
	return func(result any, key, _ string) (_ any, err error) {
		blob, isReceived := value.AsBlob(value.Get(result, "content"))
		if w.Format != "bytes" || !isReceived {
			if blob, err = w.build(run, &buffer, result, key); err != nil {
				return nil, err
			}
			defer run.Blobs.Release(blob) // a call can hold only a limited number of blobs
		}
		name := value.AsString(value.Get(result, "name"))
		return nil, w.protect(run, blob, name, func(named service.Blob) error { return deliver(named, key, result) })
	}, nil
}

// build returns the file of one result.
func (w *writer) build(run *pipeline.Run, buffer *[]byte, result any, key string) (service.Blob, error) {
	if w.Format == "bytes" {
		return decodedFile(run, result)
	}
	_, isList := value.Get(result, "content").([]any)
	file, err := w.begin(run, buffer, !isList, key, value.Get(result, "frame"))
	if err != nil {
		return service.Blob{}, err
	}
	for rows, err := range PartsOf(run, result) {
		if err == nil {
			err = file.add(rows)
		}
		if err != nil {
			file.discard()
			return service.Blob{}, err
		}
	}
	return file.finish()
}

// protect names a file, applies PGP and passes it to send.
func (w *writer) protect(run *pipeline.Run, file service.Blob, name string, send func(service.Blob) error) error {
	if pgp := w.PGP; pgp != nil && (len(pgp.Encrypt) > 0 || pgp.Sign != nil) {
		file.Name = folderOrPGPExtension.ReplaceAllString(name, "")
		protected, err := run.Do(pgp.operation(file))
		if err != nil {
			return err
		}
		file, _ = value.AsBlob(protected)
		defer run.Blobs.Release(file)
	}
	file.Name = name
	return send(file)
}

func (p *PGP) operation(plain service.Blob) (op string, args *value.Object) {
	var signer any
	if p.Sign != nil {
		signer = *p.Sign
	}
	if len(p.Encrypt) == 0 {
		return "pgp.sign", value.Of("key", signer, "mode", "inline", "armor", p.Armor, "blob", value.OfBlob(plain))
	}
	return "pgp.encrypt", value.Of("to", p.Encrypt, "armor", p.Armor, "sign", signer, "blob", value.OfBlob(plain))
}

func (w *writer) showFile(run *pipeline.Run, result any) (_ any, err error) {
	content := value.Get(result, "content")
	if value.Get(result, "spooled") != nil {
		if content, err = FirstRows(run, result, maxShown); err != nil {
			return nil, err
		}
	}
	if content, err = w.show(content); err != nil {
		return nil, err
	}
	return value.AsObject(result).Without("spooled").With("content", content), nil
}

// show returns a row, or a list of rows, for the preview.
func (w *writer) show(content any) (_ any, err error) {
	rows, isList := content.([]any)
	switch {
	case w.Format == "bytes":
		return showBytes(content)
	case w.Format != "hl7" && w.Format != "csv", w.lines != nil:
		return content, nil
	case isList:
		shown := make([]any, len(rows))
		for i, row := range rows {
			if shown[i], err = w.show(row); err != nil {
				return nil, err
			}
		}
		return shown, nil
	case w.Format == "hl7":
		return w.ShowHL7(content)
	}
	var cells value.Builder
	for name, v := range value.AsObject(content).All() {
		cells.Set(name, csvCell(v, w.For == Spreadsheet))
	}
	return cells.Object(), nil
}
