package unpack

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"

	"signalbox.internal/node/internal/payload/archive"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/source/reader"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/service"
)

// maxUnpackedFiles leaves half of a call's blobs to the targets.
const maxUnpackedFiles = 5000

type unpackedFile struct {
	path    string // as in [pipeline.Batch.File]
	content service.Blob
}

// unpacker unpacks the archives of one run.
type unpacker struct {
	run      *pipeline.Run
	settings *reader.Settings
	count    int // of the files so far
}

// unpack returns the matching files of a zip archive, after it has verified all of them. They are parts of one blob,
// so they need one file descriptor together.
func (u *unpacker) unpack(zip service.Blob) ([]unpackedFile, error) {
	entries, err := u.selectEntries(zip)
	if err != nil {
		return nil, archiveError(err)
	}
	whole, err := u.run.Blobs.Write("", "", func(to io.Writer) error { return copyEntries(u.run.Context, to, entries) })
	if err != nil {
		return nil, archiveError(err)
	}
	content, err := u.run.Blobs.Open(whole)
	if err != nil {
		return nil, err
	}
	files, offset := []unpackedFile{}, int64(0)
	for _, e := range entries {
		blob, err := u.run.Blobs.Attach(io.NewSectionReader(content, offset, e.Size), e.Size, service.TypeOfName(e.Name), path.Base(e.Name), nil)
		if err != nil {
			return nil, err
		}
		files, offset = append(files, unpackedFile{u.run.FilePath(zip.Name, e.Name), blob}), offset+e.Size
	}
	return files, nil
}

func (u *unpacker) selectEntries(zip service.Blob) ([]archive.Entry, error) {
	pattern, err := reader.Pattern("entries", u.settings.Entries)
	if err != nil {
		return nil, err
	}
	content, err := u.run.Blobs.Open(zip)
	if err != nil {
		return nil, err
	}
	all, err := archive.OpenZipWithCharset(content, content.Size(), archive.Limits{MaxBytes: reader.MaxUnpacked}, u.settings.EntryCharset)
	if err != nil {
		return nil, err
	}
	checkName, err := reader.NameCheck(u.settings.Entries, true)
	if err != nil {
		return nil, err
	}
	for _, e := range all {
		if err := checkName(e); err != nil {
			return nil, reader.InputError(err)
		}
	}
	entries := slices.DeleteFunc(slices.Clone(all), func(e archive.Entry) bool { return !pattern.MatchPath(e.Name) })
	u.count += len(entries)
	switch {
	case len(entries) == 0 && len(all) > 0 && !u.run.AllowEmpty:
		return nil, reader.InputError(fmt.Errorf("no file in the zip archive matches source.entries; the first is %s; to accept that, set source.on_empty to skip", fault.Quote(all[0].Name)))
	case u.count > maxUnpackedFiles:
		return nil, reader.InputError(errors.New("a run can unpack at most 5,000 files; split the archive, or select fewer with source.entries"))
	}
	return entries, nil
}

func copyEntries(ctx context.Context, to io.Writer, entries []archive.Entry) error {
	for _, e := range entries {
		content, err := e.Open()
		if err != nil {
			return err
		}
		_, err = service.Copy(ctx, to, content)
		_ = content.Close() // only read
		if err != nil {
			return err
		}
	}
	return nil
}

// archiveError makes a defect of the archive final. Other errors are retried.
func archiveError(err error) error {
	if fault.Code(err) == "" {
		return err
	}
	return reader.InputError(err)
}
