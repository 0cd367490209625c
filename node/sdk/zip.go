package sdk

import "time"

// ZipEntry describes a file in a zip archive.
type ZipEntry struct {
	Name     string    `json:"name"` // a relative path that never contains ".."
	Size     int64     `json:"size"` // uncompressed
	Modified time.Time `json:"modified"`
}

// ZipList lists the files of an archive, without folders and metadata files.
func (c *Ctx) ZipList(archive Blob) ([]ZipEntry, error) {
	var entries []ZipEntry
	err := c.Host("zip.list", map[string]any{"blob": archive}, &entries)
	return entries, err
}

// ZipRead decompresses one file. The name may be empty if the archive has only one.
func (c *Ctx) ZipRead(archive Blob, name string) (Blob, error) {
	var file Blob
	err := c.Host("zip.read", map[string]any{"blob": archive, "name": name}, &file)
	return file, err
}

// ZipExtract decompresses all files. The name of each blob is its path in the archive.
func (c *Ctx) ZipExtract(archive Blob) ([]Blob, error) {
	var files []Blob
	err := c.Host("zip.extract", map[string]any{"blob": archive}, &files)
	return files, err
}

// ZipCreate creates an archive with the given file name. The name of each blob is its path in it.
func (c *Ctx) ZipCreate(name string, files ...Blob) (Blob, error) {
	entries := make([]map[string]any, len(files))
	for i, f := range files {
		entries[i] = map[string]any{"name": f.Name, "blob": f}
	}
	var archive Blob
	err := c.Host("zip.create", map[string]any{"name": name, "files": entries}, &archive)
	return archive, err
}
