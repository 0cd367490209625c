// Package reader reads the records of a file as values, with their IDs and lines. It also makes the checks that need a
// pass of their own. See ../DESIGN.md.
package reader

import (
	"bytes"
	"context"
	"io"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/service"
)

// Limits of the input, in bytes.
const (
	maxRecord = 4 << 20 // of its text in the file
	// maxExpanded limits the JSON of a record, in which each row of a table has the names of all columns.
	maxExpanded = 2 * maxRecord
	// MaxUnpacked limits the content of an archive.
	MaxUnpacked = 10 << 30
)

// minCutSample is the size from which the sample of a preview may be the start of a larger file.
const minCutSample = 2<<20 - 64<<10

// maxSkipLast limits the records that are held back because they may be below the table.
const maxSkipLast = 100

// Input is a file or an archive, which can be read several times.
type Input struct {
	run      *pipeline.Run
	settings Settings
	source   records.Source
	options  records.Options
}

// Open returns the input in a blob. It reads nothing.
func Open(run *pipeline.Run, blob service.Blob, settings Settings) (*Input, error) {
	content, err := run.Blobs.Open(blob)
	if err != nil {
		return nil, err
	}
	return open(run, blob.Name, content, settings)
}

// OpenCall returns the JSON input of the call. path leads to its list of records.
func OpenCall(run *pipeline.Run, path []string) (*Input, error) {
	content := io.NewSectionReader(bytes.NewReader(run.RawInput), 0, int64(len(run.RawInput)))
	return open(run, "", content, Settings{Format: payload.JSON, Records: path})
}

func open(run *pipeline.Run, name string, content *io.SectionReader, settings Settings) (_ *Input, err error) {
	if settings.SkipLast < 0 || settings.SkipLast > maxSkipLast {
		return nil, invalid("source.skip_last must be between 0 and %d", maxSkipLast)
	}
	in := &Input{run: run, settings: settings}
	if in.options, err = settings.options(run.TempDir, run.Preview && content.Size() >= minCutSample); err != nil {
		return nil, InputError(err)
	}
	in.source = records.Source{Name: name, Content: content, MaxSize: MaxUnpacked, Stage: in.stage, EntryCharset: settings.EntryCharset}
	if in.source.CheckEntry, err = NameCheck(settings.Entries, settings.UsesFileName); err != nil {
		return nil, err
	}
	if settings.Entries != "" {
		pattern, err := Pattern("entries", settings.Entries)
		if err != nil {
			return nil, err
		}
		in.source.Entries = pattern.MatchPath
	}
	return in, nil
}

// CheckComplete fails if a table lacks its footer, or if the input of a mirror says that it is partial. It returns an
// uncertain sign of that. A preview may have only the start of a file, so it is not read ahead for its footer.
func (in *Input) CheckComplete(ctx context.Context) (doubt string, err error) {
	if in.settings.SkipLast > 0 && !in.run.Preview {
		err = in.requireFooters(ctx)
	}
	if err == nil && in.run.Mirrors && len(in.settings.Records) > 0 && in.settings.isTree() {
		doubt, err = in.requireComplete(ctx)
	}
	return doubt, InputError(err)
}

func (in *Input) stage(from io.Reader) (*io.SectionReader, func(), error) {
	blobs := in.run.Blobs
	blob, err := blobs.Write("", "", func(to io.Writer) error {
		_, err := io.Copy(to, from)
		return err
	})
	if err != nil {
		return nil, nil, err
	}
	content, err := blobs.Open(blob)
	return content, func() { blobs.Release(blob) }, err
}
