package message

import (
	"cmp"
	"strings"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/source/notation"
	"signalbox.internal/node/internal/runtime/pipeline/source/parent"
	"signalbox.internal/node/internal/runtime/pipeline/source/reader"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// maxEmptyDocument is the size up to which an XML document without records is examined for the reason.
const maxEmptyDocument = 1 << 20

// file is a blob that is parsed.
type file struct {
	*reader.Input
	blob  service.Blob
	doubt string
}

// readFiles checks all files before it emits the first record.
func (s *source) readFiles(run *pipeline.Run, blobs []service.Blob, settings reader.Settings, emit Emit) error {
	if s.Format == Bytes {
		return readBytes(run, blobs, emit)
	}
	files, err := s.openFiles(run, blobs, settings)
	if err != nil {
		return err
	}
	changed, err := s.checkLaterTables(run, files)
	if err == nil && changed != nil { // it is no error, so that the failed run can still read its business keys
		err = emit(&pipeline.Batch{Records: []any{}, Changed: changed})
	}
	if err == nil && len(files) > 0 {
		files[0].doubt, err = files[0].CheckComplete(run.Context)
	}
	for i := 0; i < len(files) && err == nil; i++ {
		err = s.readFile(run, files[i], settings, emit)
	}
	return err
}

func readBytes(run *pipeline.Run, blobs []service.Blob, emit Emit) error {
	for _, blob := range blobs {
		if err := emit(&pipeline.Batch{Records: []any{BytesRecord(blob)}, File: pathOf(run, blob, "")}); err != nil {
			return err
		}
	}
	return nil
}

// BytesRecord returns the record of a file in the format [Bytes].
func BytesRecord(blob service.Blob) *value.Object {
	return value.Of("content", value.OfBlob(blob), "size", value.Int(blob.Size))
}

// pathOf returns the [pipeline.Batch.File] of a blob, or of one of its entries.
func pathOf(run *pipeline.Run, blob service.Blob, entry string) string {
	if blob.Name == "" && entry == "" {
		return ""
	}
	return run.FilePath(blob.Name, entry)
}

// openFiles checks the notation of all files, and then the footers and lists of all but the first.
func (s *source) openFiles(run *pipeline.Run, blobs []service.Blob, settings reader.Settings) (_ []file, err error) {
	files := make([]file, len(blobs))
	for i, blob := range blobs {
		files[i].blob = blob
		if files[i].Input, err = reader.Open(run, blob, settingsOf(blob, settings)); err != nil {
			return nil, err
		}
		if err := s.checkNotation(run, files[i].Input, blob.Name); err != nil {
			return nil, err
		}
	}
	for i := 1; i < len(files); i++ {
		if files[i].doubt, err = files[i].CheckComplete(run.Context); err != nil {
			return nil, err
		}
	}
	return files, nil
}

// checkNotation rejects an input that has another notation. name is that of its file, or empty.
func (s *source) checkNotation(run *pipeline.Run, input *reader.Input, name string) error {
	if len(s.notations) == 0 {
		return nil
	}
	verdict, err := input.CheckNotation(run.Context, s.notations)
	if err != nil {
		return err
	}
	run.NotePoint(verdict.Point)
	if verdict.Conflicts == nil {
		return nil
	}
	return notation.FileError(cmp.Or(verdict.Entry, name), verdict.Conflicts)
}

// checkLaterTables checks the columns of all tables but the first, which is checked with its first batch. Opening them
// also verifies those with a layout.
func (s *source) checkLaterTables(run *pipeline.Run, files []file) (changed *reject.Error, _ error) {
	if len(s.Expect) == 0 && !s.IsVerified() || run.Preview {
		return nil, nil
	}
	skip := 1
	for _, f := range files {
		headers, err := f.Headers(run.Context, skip)
		if err != nil {
			return nil, err
		}
		for _, header := range headers {
			changed = cmp.Or(changed, checkColumns(header.Columns, s.Expect, header.File))
		}
		skip = 0
	}
	return changed, nil
}

func (s *source) readFile(run *pipeline.Run, f file, settings reader.Settings, emit Emit) error {
	run.NoteDoubt(f.doubt)
	attachment := ""
	if s.Attachments != "" {
		attachment = f.blob.Name
	}
	count := 0
	for batch, err := range f.Batches(run.Context) {
		if err != nil {
			return err
		}
		count += len(batch.Records) + batch.Skipped
		batch.Records, batch.File = asObjects(batch.Records, s.Format), pathOf(run, f.blob, batch.Entry)
		if len(batch.Columns) > 0 {
			batch.Changed = checkColumns(batch.Columns, s.Expect, cmp.Or(batch.Entry, attachment))
		}
		if err := emit(&batch.Batch); err != nil {
			return err
		}
	}
	if count > 0 || s.Format != payload.XML || len(s.Records) == 0 {
		return nil
	}
	return s.checkEmptyXML(run, f.blob, settings)
}

// checkEmptyXML fails if a document without records has other content in their place.
func (s *source) checkEmptyXML(run *pipeline.Run, blob service.Blob, settings reader.Settings) error {
	if blob.Size > maxEmptyDocument {
		path := strings.Join(s.Records, ".")
		return noList.New("path", path).WithFields(path)
	}
	settings.Records, settings.Parent = nil, parent.Settings{}
	whole, err := reader.Open(run, blob, settingsOf(blob, settings))
	if err == nil {
		_, err = whole.CheckComplete(run.Context)
	}
	if err != nil {
		return err
	}
	for batch, err := range whole.Batches(run.Context) {
		if err != nil {
			return err
		}
		for _, document := range asObjects(batch.Records, s.Format) {
			if _, err := s.selectRecords(run, document); err != nil {
				return err
			}
		}
	}
	return nil
}
