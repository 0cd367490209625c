package archive

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"time"

	"signalbox.internal/node/library/fault"
)

// Entry is a file in a zip archive.
type Entry struct {
	Name     string // a relative UTF-8 path with "/" as its separator and without ".."
	Size     int64  // uncompressed; reading fails if the content has another size
	Modified time.Time

	// NameErr is set if the character set of Name is unknown. Name is then decoded as code page 437.
	NameErr error

	file *zip.File
}

// OpenZip lists the files of a zip archive in their stored order. It skips folders,
// symbolic links and the metadata files of macOS and Windows. r must stay open while
// entries are read.
//
// The limits are checked against the declared sizes before anything is decompressed.
// That is sufficient because an entry cannot be read beyond its declared size.
func OpenZip(r io.ReaderAt, size int64, limits Limits) ([]Entry, error) {
	return OpenZipWithCharset(r, size, limits, "")
}

// OpenZipWithCharset is [OpenZip] with the character set of the names that are not in Unicode.
func OpenZipWithCharset(r io.ReaderAt, size int64, limits Limits, label string) ([]Entry, error) {
	limits = limits.withDefaults()
	source := &zipSource{r: r, maxEntries: limits.MaxEntries, listing: true}
	z, err := zip.NewReader(source, size)
	source.listing = false
	switch {
	case errors.Is(err, zip.ErrFormat):
		return nil, notZip(r)
	case err != nil && !errors.Is(err, zip.ErrInsecurePath):
		return nil, explain(err, "the zip archive")
	case len(z.File) > limits.MaxEntries:
		return nil, tooManyEntries(limits.MaxEntries)
	}
	entries := make([]Entry, 0, len(z.File))
	var total int64
	for _, f := range z.File {
		decoded, nameErr := decodeName(&f.FileHeader, label)
		name := cleanName(decoded)
		if name == "" || f.Mode()&(fs.ModeDir|fs.ModeSymlink) != 0 || isMetadata(name) {
			continue
		}
		if err := checkNameLimits(name); err != nil {
			return nil, err
		}
		declared := int64(min(f.UncompressedSize64, math.MaxInt64/2))
		total += declared
		if err := limits.checkExpansion(size, total); err != nil {
			return nil, err
		}
		entries = append(entries, Entry{Name: name, Size: declared, Modified: f.Modified, NameErr: nameErr, file: f})
	}
	return entries, nil
}

// Open returns the content of the entry. The final Read verifies its checksum.
func (e Entry) Open() (io.ReadCloser, error) {
	const encrypted = 1
	what := "zip entry " + fault.Quote(e.Name)
	if e.file.Flags&encrypted != 0 {
		return nil, fault.New(CodeUnsupported, "%s is encrypted; create the archive without a password", what)
	}
	if m := e.file.Method; m != zip.Store && m != zip.Deflate {
		names := map[uint16]string{9: "Deflate64", 12: "bzip2", 14: "LZMA", 93: "Zstandard", 95: "XZ", 98: "PPMd"}
		return nil, fault.New(CodeUnsupported, "%s is compressed with %s, which is not supported; create the archive with Deflate",
			what, cmp.Or(names[m], fmt.Sprintf("method %d", m)))
	}
	content, err := e.file.Open()
	if err != nil {
		return nil, explain(err, what)
	}
	return entryReader{content, what}, nil
}

type entryReader struct {
	io.ReadCloser
	what string
}

func (e entryReader) Read(p []byte) (int, error) {
	n, err := e.ReadCloser.Read(p)
	switch {
	case errors.Is(err, zip.ErrFormat):
		err = fault.New(CodeInvalid, "%s is larger than its header declares; the archive is damaged or a decompression bomb", e.what)
	case err != nil && !errors.Is(err, io.EOF):
		err = explain(err, e.what)
	}
	return n, err
}

func notZip(r io.ReaderAt) error {
	head := make([]byte, 4)
	n, _ := r.ReadAt(head, 0) // a short file is reported below
	head = head[:n]
	if Detect(head) == Zip {
		return fault.New(CodeInvalid, "the zip archive is damaged or incomplete; create or transfer it again")
	}
	for magic, name := range map[string]string{"\x1f\x8b": "gzip", "7z\xbc\xaf": "7z", "Rar!": "RAR"} {
		if bytes.HasPrefix(head, []byte(magic)) {
			return fault.New(CodeUnsupported, "the file is in %s format, not zip; create a zip archive instead", name)
		}
	}
	return fault.New(CodeInvalid, "the file is not a zip archive")
}

func tooManyEntries(limit int) error {
	return fault.New(fault.Limit, "the zip archive has more than %d entries, or very long names; split it into smaller archives", limit)
}

// zipSource bounds the memory of archive/zip, which loads the whole central directory.
type zipSource struct {
	r          io.ReaderAt
	maxEntries int
	listing    bool
	listed     int
}

func (s *zipSource) ReadAt(p []byte, offset int64) (int, error) {
	const searchBytes, bytesPerEntry, zip64EndBytes = 256 << 10, 512, 56
	n, err := s.r.ReadAt(p, offset)
	if s.listing {
		s.listed += n
		// archive/zip preallocates the number of entries that the zip64 end record declares.
		declaresTooMany := n == zip64EndBytes && bytes.HasPrefix(p, []byte("PK\x06\x06")) &&
			binary.LittleEndian.Uint64(p[32:]) > uint64(s.maxEntries)
		if declaresTooMany || s.listed > searchBytes+bytesPerEntry*s.maxEntries {
			return 0, tooManyEntries(s.maxEntries)
		}
	}
	return n, markSource(err)
}
