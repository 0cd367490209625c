package records

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"

	"signalbox.internal/node/internal/payload/archive"
	"signalbox.internal/node/library"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/fault"
)

// Source is a file that contains documents: one, possibly compressed, or those of a zip archive.
type Source struct {
	Name    string
	Content *io.SectionReader
	MaxSize int64                  // of the decompressed content
	Entries func(name string) bool // selects the entries of a zip archive; nil selects all
	// EntryCharset is the character set of the names in a zip archive that are not in Unicode.
	EntryCharset string
	// CheckEntry can reject an entry of a zip archive, whether or not it is selected. It may be nil.
	CheckEntry func(archive.Entry) error
	// Stage copies a compressed workbook to a place where it can be read at any offset.
	Stage func(io.Reader) (content *io.SectionReader, release func(), err error)
}

// ReadError is a failure to read the file, as opposed to a fault in its content.
type ReadError struct{ Err error }

// Error implements error.
func (e *ReadError) Error() string { return "read the file: " + e.Err.Error() }

// Unwrap returns the cause.
func (e *ReadError) Unwrap() error { return e.Err }

// File reads the documents of a source in order.
type File struct {
	source    Source
	options   Options
	content   *watched
	documents []document
	closers   []func()
	tail      *tail       // of the current document
	reader    Reader      // of the current document
	filled    atomic.Bool // a document was not blank
}

type document struct {
	entry  string
	format Format
	open   func() (io.ReadCloser, error) // nil for the file itself
}

// Document is one table or list in a file.
type Document struct {
	Reader
	Entry  string // its name in a zip archive
	Format string
}

// Open finds the documents of a source. If o.Format is empty, their names decide. Reading stops
// with a [*ReadError] when ctx is done.
func Open(ctx context.Context, s Source, o Options) (*File, error) {
	f := &File{source: s, options: o, content: &watched{stop: ctx.Err, from: s.Content}}
	head := make([]byte, 4)
	if _, err := f.content.ReadAt(head, 0); err != nil && !errors.Is(err, io.EOF) {
		return nil, f.explain(err)
	}
	limits, extension := archive.Limits{MaxBytes: s.MaxSize}, strings.ToLower(path.Ext(s.Name))
	format := o.formatOf(s.Name)
	switch kind := archive.Detect(head); {
	case kind == archive.Gzip:
		name := s.Name
		if extension == ".gz" || extension == ".gzip" {
			name = name[:len(name)-len(extension)]
		}
		f.documents = []document{{format: o.formatOf(name), open: func() (io.ReadCloser, error) { return archive.OpenGzip(f.buffered(), limits) }}}
	case kind == archive.Zip && o.byExtension(s.Name).Workbook != nil && format.Workbook == nil:
		return nil, fmt.Errorf("the file is a workbook, but the channel has body=%s; set body to xlsx or auto", o.Format)
	case extension == ".zip" && s.Content.Size() > 0, kind == archive.Zip && format.Workbook == nil:
		if err := f.list(limits); err != nil {
			return nil, f.explain(err)
		}
	default:
		f.documents = []document{{format: format}}
	}
	return f, nil
}

// UseTextRows makes the CSV documents that are opened afterwards yield a [*TextRow] instead of each object.
func (f *File) UseTextRows() { f.options.textRows = true }

func (f *File) buffered() io.Reader {
	return bufio.NewReaderSize(io.NewSectionReader(f.content, 0, f.source.Content.Size()), 64<<10)
}

// note matches the names of documentation that accompanies data.
var note = regexp.MustCompile(`(?i)(^|/)(read[-_ ]?me|liesmich|licen[cs]e)(\.(txt|md))?$|\.(pdf|docx?)$`)

// list selects the entries of a zip archive. It rejects one that cannot be read before any
// record is processed.
func (f *File) list(limits archive.Limits) error {
	entries, err := archive.OpenZipWithCharset(f.content, f.source.Content.Size(), limits, f.source.EntryCharset)
	if err != nil {
		return err
	}
	has := func(name string) bool {
		return slices.ContainsFunc(entries, func(e archive.Entry) bool { return e.Name == name })
	}
	switch {
	case has("[Content_Types].xml"):
		return errors.New("the file is an Office document; to read a workbook, set body=xlsx")
	case has("mimetype") && has("content.xml") && (f.source.Entries == nil || !f.source.Entries("content.xml")):
		return errors.New("the file is an OpenDocument file, such as an .ods workbook; save it as .xlsx or CSV")
	}
	o := f.options
	named := slices.ContainsFunc(entries, func(e archive.Entry) bool { return o.byExtension(e.Name).Name == o.Format })
	for _, e := range entries {
		if f.source.CheckEntry != nil {
			if err := f.source.CheckEntry(e); err != nil {
				return err
			}
		}
		if f.source.Entries != nil && !f.source.Entries(e.Name) {
			continue
		}
		format := o.byExtension(e.Name)
		own := format.Name
		if o.Format != "" {
			format = o.formatOf(e.Name)
		}
		otherFormat := (named || own != "") && own != format.Name || note.MatchString(e.Name)
		if format.Name == "" || otherFormat && len(entries) > 1 && f.source.Entries == nil {
			return fmt.Errorf("the zip archive contains %s, which the channel cannot read; set file.entries to select the files to read, such as *.csv, or change body", fault.Quote(e.Name))
		}
		f.documents = append(f.documents, document{entry: e.Name, format: format, open: e.Open})
	}
	if len(f.documents) == 0 && len(entries) > 0 {
		return fmt.Errorf("no file in the zip archive matches file.entries; the first is %s", fault.Quote(entries[0].Name))
	}
	return nil
}

// Remaining returns the number of documents that have not been opened.
func (f *File) Remaining() int { return len(f.documents) }

// Skip omits the next documents, without opening them.
func (f *File) Skip(count int) { f.documents = f.documents[min(count, len(f.documents)):] }

// Next closes the current document and opens the next. It returns io.EOF after the last.
func (f *File) Next() (Document, error) {
	f.Close()
	if len(f.documents) == 0 {
		return Document{}, io.EOF
	}
	d := f.documents[0]
	f.documents = f.documents[1:]
	r, err := f.open(d)
	f.reader = r
	return Document{Reader: explained{r, f}, Entry: d.entry, Format: d.format.Name}, f.explain(err)
}

func (f *File) open(d document) (Reader, error) {
	o := f.options
	stream, content := f.buffered(), io.NewSectionReader(f.content, 0, f.source.Content.Size())
	if d.open != nil {
		opened, err := d.open()
		if err != nil {
			return nil, err
		}
		stream, f.closers = opened, append(f.closers, func() { _ = opened.Close() })
	}
	f.tail = &tail{from: stream}
	buffered := bufio.NewReader(f.tail)
	head, err := buffered.Peek(maxBlank + 1)
	if err != nil && err != io.EOF { //nolint:errorlint // a wrapped one is a failure
		return nil, err
	}
	if err := checkReadable(head, d.format); err != nil {
		return nil, err
	}
	if d.format.Name == "" && f.source.Content.Size() > 0 {
		return nil, errors.New("the format cannot be determined from the file name; set body on the channel, for example to csv, fixed or lines")
	}
	if Blank(head) {
		return newLines(strings.NewReader(""), o), nil
	}
	f.filled.Store(true)
	if d.format.Workbook == nil {
		if err := f.verify(d); err != nil {
			return nil, err
		}
		return d.format.Read(buffered, o)
	}
	if d.open != nil {
		staged, release, err := f.source.Stage(buffered)
		if err != nil {
			return nil, err
		}
		content, f.closers = staged, append(f.closers, release)
	}
	sheet, err := d.format.Workbook(content, o)
	if err == nil {
		f.closers = append(f.closers, sheet.Close)
	}
	return sheet, err
}

// verify runs the check of a document's format, which does not count as progress.
func (f *File) verify(d document) error {
	if d.format.Verify == nil {
		return nil
	}
	defer f.content.read.Store(f.content.read.Load())
	if d.open == nil {
		return d.format.Verify(f.buffered(), f.options)
	}
	stream, err := d.open()
	if err != nil {
		return err
	}
	defer stream.Close()
	return d.format.Verify(stream, f.options)
}

// checkReadable rejects a document that starts like an archive or, unless it is read as one, a
// workbook.
func checkReadable(head []byte, format Format) error {
	kind, name := library.Container(head)
	workbook := kind == "xlsx" || kind == "xls" || kind == "ods"
	switch {
	case kind == "", format.Workbook != nil && (workbook || kind == "zip"):
		return nil
	case workbook:
		return fmt.Errorf("the file is %s, not text; save it as CSV, or as .xlsx for a channel with body=xlsx", name)
	}
	return fmt.Errorf("the content is %s, which the channel cannot extract; send the data uncompressed, or in a single gzip or zip file", name)
}

// Close frees the current document.
func (f *File) Close() {
	for _, c := range slices.Backward(f.closers) {
		c()
	}
	f.closers = nil
}

// maxBlank is the length up to which a text is checked for being blank.
const maxBlank = 1024

// Blank reports whether a short text has only white space, a byte order mark or a DOS end mark.
func Blank(text []byte) bool {
	if len(text) > maxBlank {
		return false
	}
	decoded, err := charset.UTF8("", text)
	return err == nil && len(bytes.Trim(decoded, " \t\r\n\x1a")) == 0
}

// Blank reports whether the documents opened so far were all blank.
func (f *File) Blank() bool { return !f.filled.Load() }

// BytesRead estimates how much of the source has been read. It may be called concurrently.
func (f *File) BytesRead() int64 { return min(f.content.read.Load(), f.source.Content.Size()) }

// explain attributes an error to the source if that failed, whatever a parser made of it.
func (f *File) explain(err error) error {
	switch {
	case err == nil:
	case f.content.failure != nil:
		return &ReadError{f.content.failure}
	case fault.Code(err) == fault.Limit:
		reason := Reason(err)
		if errors.Is(err, archive.SizeError(f.source.MaxSize)) {
			reason += ", or raise file.max_size"
		} else if errors.Is(err, library.ErrRecordTooLarge) && f.options.limit() < MaxRecord {
			reason += "; raise max_body"
		}
		return limitError(reason)
	}
	return err
}

type explained struct {
	Reader
	file *File
}

// Columns implements [Table].
func (e explained) Columns() []string {
	if t, ok := e.Reader.(Table); ok {
		return t.Columns()
	}
	return nil
}

// Next implements [Reader].
func (e explained) Next() (Record, error) {
	r, err := e.Reader.Next()
	return r, e.file.explain(err)
}

// watched counts the bytes read from a source and remembers its failure.
type watched struct {
	from    io.ReaderAt
	stop    func() error
	read    atomic.Int64
	failure error
}

// ReadAt implements [io.ReaderAt].
func (w *watched) ReadAt(p []byte, offset int64) (n int, err error) {
	if err = w.stop(); err == nil {
		n, err = w.from.ReadAt(p, offset)
	}
	w.read.Add(int64(n))
	if err != nil && !errors.Is(err, io.EOF) {
		w.failure = err
	}
	return n, err
}
