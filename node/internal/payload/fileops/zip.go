package fileops

import (
	"archive/zip"
	"cmp"
	"context"
	"io"
	"io/fs"
	"path"
	"strings"
	"time"
	"unicode"

	"signalbox.internal/node/internal/payload/archive"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/service"
)

const codeEntry = "zip.entry"

func (d data) entries(ctx context.Context, blobs *service.Blobs) ([]archive.Entry, error) {
	r, err := d.open(ctx, blobs)
	if err != nil {
		return nil, err
	}
	return archive.OpenZip(r, r.Size(), archive.Limits{})
}

func zipList(ctx context.Context, blobs *service.Blobs, a data) (any, error) {
	type listed struct {
		Name     string `json:"name"`
		Size     int64  `json:"size"`
		Modified string `json:"modified"`
	}
	entries, err := a.entries(ctx, blobs)
	list := make([]listed, len(entries))
	for i, e := range entries {
		list[i] = listed{e.Name, e.Size, e.Modified.UTC().Format(time.RFC3339)}
	}
	return list, err
}

type zipReadArgs struct {
	data
	Name string `json:"name"`
}

func zipRead(ctx context.Context, blobs *service.Blobs, a zipReadArgs) (any, error) {
	entries, err := a.entries(ctx, blobs)
	if err != nil {
		return nil, err
	}
	var matches []archive.Entry
	for _, e := range entries {
		if a.Name == "" || e.Name == a.Name {
			matches = append(matches, e)
		}
	}
	switch {
	case len(matches) == 1:
		return extract(blobs, matches[0])
	case len(entries) == 0:
		return nil, fault.New(codeEntry, "the zip archive has no files")
	case a.Name == "":
		return nil, fault.New(codeEntry, "the zip archive has %d files; specify one of %s", len(entries), entryNames(entries))
	case len(matches) > 1:
		return nil, fault.New(codeEntry, "the zip archive has %d files named %s; use zip.extract to get all of them", len(matches), fault.Quote(a.Name))
	}
	return nil, fault.New(codeEntry, "the zip archive has no file %s; its files are %s", fault.Quote(a.Name), entryNames(entries))
}

func entryNames(entries []archive.Entry) string {
	return listNames(len(entries), func(i int) string { return entries[i].Name })
}

// listNames quotes the first few of n names for an error message.
func listNames(n int, name func(int) string) string {
	const maxListed = 20
	var names []string
	for i := range min(n, maxListed) {
		names = append(names, fault.Quote(name(i)))
	}
	if n > maxListed {
		names = append(names, "…")
	}
	return strings.Join(names, ", ")
}

func zipExtract(ctx context.Context, blobs *service.Blobs, a data) (any, error) {
	entries, err := a.entries(ctx, blobs)
	if err != nil {
		return nil, err
	}
	files := make([]service.Blob, 0, len(entries))
	for _, e := range entries {
		file, err := extract(blobs, e)
		if err != nil {
			for _, file := range files {
				blobs.Release(file)
			}
			return nil, err
		}
		files = append(files, file)
	}
	return files, nil
}

func extract(blobs *service.Blobs, e archive.Entry) (service.Blob, error) {
	content, err := e.Open()
	if err != nil {
		return service.Blob{}, err
	}
	defer content.Close()
	return blobs.Write(service.TypeOfName(e.Name), e.Name, func(w io.Writer) error {
		_, err := io.Copy(w, content)
		return err
	})
}

type zipFile struct {
	data
	Name     string    `json:"name"`
	Modified time.Time `json:"modified"`
}

type zipCreateArgs struct {
	Files []zipFile `json:"files"`
	Name  string    `json:"name"`
}

func zipCreate(ctx context.Context, blobs *service.Blobs, a zipCreateArgs) (any, error) {
	if err := checkFiles(a.Files); err != nil {
		return nil, err
	}
	now := time.Now()
	return blobs.Write("application/zip", a.Name, func(w io.Writer) error {
		out := zip.NewWriter(w)
		for _, f := range a.Files {
			content, err := f.open(ctx, blobs)
			if err != nil {
				return err
			}
			header := &zip.FileHeader{Name: f.Name, Method: zip.Deflate, Modified: cmp.Or(f.Modified, now).UTC()}
			header.SetMode(0o644)
			entry, err := out.CreateHeader(header)
			if err != nil {
				return err
			}
			if _, err := service.Copy(ctx, entry, content); err != nil {
				return err
			}
		}
		return out.Close()
	})
}

// checkFiles rejects names that could escape the recipient's folder or overwrite each other.
func checkFiles(files []zipFile) error {
	const maxNameBytes = 1024
	if len(files) > archive.DefaultMaxEntries {
		return fault.New(fault.Limit, "a zip archive may have at most %d files, not %d", archive.DefaultMaxEntries, len(files))
	}
	taken := make(map[string]bool, len(files))
	for i, f := range files {
		isRelative := fs.ValidPath(f.Name) && path.Base(f.Name) != "." && !hasDrive(f.Name)
		switch {
		case !isRelative, len(f.Name) > maxNameBytes, strings.Contains(f.Name, `\`), strings.ContainsFunc(f.Name, unicode.IsControl):
			return fault.New(codeEntry, "file %d has the invalid name %s; use a relative path such as reports/orders.csv", i+1, fault.Quote(f.Name))
		case taken[f.Name]:
			return fault.New(codeEntry, "two files are named %s; each name must be unique", fault.Quote(f.Name))
		}
		taken[f.Name] = true
	}
	return nil
}

func hasDrive(name string) bool { return len(name) > 1 && name[1] == ':' }
