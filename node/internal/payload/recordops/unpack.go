package recordops

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"

	"signalbox.internal/node/internal/payload/archive"
	"signalbox.internal/node/internal/platform/glob"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/service"
)

// maxUnpackedFiles leaves half of a call's blobs to the targets.
const maxUnpackedFiles = 5000

type unpackArgs struct {
	entryArgs
	Blob       service.Blob `json:"blob"`
	AllowEmpty bool         `json:"allowEmpty"` // the archive need not have a matching file
}

type unpackedFile struct {
	Path    string       `json:"path"`
	Content service.Blob `json:"content"`
}

// unpack returns the matching files of a zip archive, after it has verified all of them. They are parts of one blob,
// so they need one file descriptor together.
func (s *session) unpack(ctx context.Context, a unpackArgs) (any, error) {
	entries, err := s.selectEntries(a)
	if err != nil {
		return nil, archiveError(err)
	}
	whole, err := s.blobs.Write("", "", func(to io.Writer) error { return copyEntries(ctx, to, entries) })
	if err != nil {
		return nil, archiveError(err)
	}
	content, err := s.blobs.Open(whole)
	if err != nil {
		return nil, err
	}
	files, offset := []unpackedFile{}, int64(0)
	for _, e := range entries {
		blob, err := s.blobs.Attach(io.NewSectionReader(content, offset, e.Size), e.Size, service.TypeOfName(e.Name), path.Base(e.Name), nil)
		if err != nil {
			return nil, err
		}
		files, offset = append(files, unpackedFile{e.Name, blob}), offset+e.Size
	}
	return files, nil
}

func (s *session) selectEntries(a unpackArgs) ([]archive.Entry, error) {
	pattern, err := glob.Compile(a.Entries)
	if err != nil {
		return nil, invalid("source.entries: %v", err)
	}
	content, err := s.blobs.Open(a.Blob)
	if err != nil {
		return nil, err
	}
	all, err := archive.OpenZipWithCharset(content, content.Size(), archive.Limits{MaxBytes: maxUnpacked}, a.EntryCharset)
	if err != nil {
		return nil, err
	}
	checkName, err := a.nameCheck(true)
	if err != nil {
		return nil, err
	}
	for _, e := range all {
		if err := checkName(e); err != nil {
			return nil, readError(err)
		}
	}
	entries := slices.DeleteFunc(slices.Clone(all), func(e archive.Entry) bool { return !pattern.MatchPath(e.Name) })
	s.unpacked += len(entries)
	switch {
	case len(entries) == 0 && len(all) > 0 && !a.AllowEmpty:
		return nil, readError(fmt.Errorf("no file in the zip archive matches source.entries; the first is %s; to accept that, set source.on_empty to skip", fault.Quote(all[0].Name)))
	case s.unpacked > maxUnpackedFiles:
		return nil, readError(errors.New("a run can unpack at most 5,000 files; split the archive, or select fewer with source.entries"))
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
	return readError(err)
}
