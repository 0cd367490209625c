package records

import (
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"signalbox.internal/node/library/charset"
)

// Format says how the documents of one format are found and read. Package payload has the table.
type Format struct {
	Name       string   // the channel's body setting
	Extensions []string // in lowercase, with the dot
	// Related are the extensions of similar formats. Reading such a file either succeeds or names
	// its real format.
	Related []string

	// Read opens a stream. Workbook opens a format that needs random access and is itself a zip
	// archive. At most one of them is set.
	Read     func(io.Reader, Options) (Reader, error)
	Workbook func(*io.SectionReader, Options) (*Sheet, error)

	// Verify, if set, checks a document in a pass of its own, before any record is read.
	Verify func(io.Reader, Options) error
}

// HasRecords reports whether the format can be read one record at a time.
func (f *Format) HasRecords() bool { return f.Read != nil || f.Workbook != nil }

// byExtension returns the format of a file name; the zero value if there is none.
func (o Options) byExtension(name string) Format {
	return o.find(func(f Format) bool { return hasExtension(name, f.Extensions) })
}

// formatOf returns the format in which a file is read.
func (o Options) formatOf(name string) Format {
	if o.Format == "" {
		return o.find(func(f Format) bool { return hasExtension(name, f.Extensions) || hasExtension(name, f.Related) })
	}
	f := o.find(func(f Format) bool { return f.Name == o.Format })
	if f.Name == "" {
		f = Format{Name: o.Format, Read: func(io.Reader, Options) (Reader, error) {
			return nil, fmt.Errorf("the format %s has no records", o.Format)
		}}
	}
	return f
}

func (o Options) find(match func(Format) bool) Format {
	if i := slices.IndexFunc(o.Formats, match); i >= 0 {
		return o.Formats[i]
	}
	return Format{}
}

func hasExtension(name string, extensions []string) bool {
	return slices.Contains(extensions, strings.ToLower(path.Ext(name)))
}

// ReadXML reads the repeated elements of an XML document.
func ReadXML(r io.Reader, o Options) (Reader, error) { return newXML(r, o) }

// ReadArray reads the elements of a JSON array.
func ReadArray(r io.Reader, o Options) (Reader, error) {
	return decoded(r, o, func(text io.Reader) Reader { return newArray(text, o) })
}

// ReadJSONLines reads one JSON value per line.
func ReadJSONLines(r io.Reader, o Options) (Reader, error) {
	return decoded(r, o, func(text io.Reader) Reader { return scanLines(text, o, splitLines, parseJSON) })
}

// ReadLines reads each line as a string.
func ReadLines(r io.Reader, o Options) (Reader, error) {
	return decoded(r, o, func(text io.Reader) Reader { return newLines(text, o) })
}

// decoded opens a reader on the text of r, converted to UTF-8.
func decoded(r io.Reader, o Options, open func(text io.Reader) Reader) (Reader, error) {
	text, err := charset.NewReader(o.Charset, r)
	if err != nil {
		return nil, err
	}
	return open(text), nil
}
