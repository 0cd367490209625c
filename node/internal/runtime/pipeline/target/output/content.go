package output

import (
	"bytes"
	"cmp"
	"regexp"
	"unicode/utf8"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/service"
)

// form says how the rows of one file are written.
type form struct {
	mediaType  string
	head, tail string
	// isBinary means that the rows are already in their character set.
	isBinary bool
	// prepare, if set, precedes each list of rows. It gets an empty list only for an empty file.
	prepare func(out []byte, rows []any, isFirst bool) ([]byte, error)
	row     func(out []byte, row any, isFirst bool) ([]byte, error)
}

var markedUTF8 = regexp.MustCompile(`(?i)^utf[-_ ]?8[-_ ]?(bom|sig)$`)

func charsetOf(o *Options) string {
	switch {
	case o.Format == "xlsx":
		return ""
	case markedUTF8.MatchString(o.Charset):
		return "utf-8"
	}
	return o.Charset
}

func appendLine(out []byte, row any, _ bool) ([]byte, error) {
	return append(value.Append(out, row), '\n'), nil
}

func appendElement(out []byte, row any, isFirst bool) ([]byte, error) {
	if !isFirst {
		out = append(out, ',')
	}
	return value.Append(out, row), nil
}

func (w *writer) formOf(run *pipeline.Run, isSingle bool, id string) (form, error) {
	switch {
	case w.Format == "csv":
		return csvForm(&w.Options)
	case w.Format == "xml":
		return xmlForm(run, &w.Options, isSingle)
	case w.Format == "hl7":
		return hl7Form(run, &w.HL7Completion, id), nil
	case w.Format != "json":
		return form{mediaType: "application/jsonl", row: appendLine}, nil
	case isSingle:
		return form{mediaType: "application/json", row: appendLine}, nil
	}
	return form{mediaType: "application/json", head: "[", row: appendElement, tail: "]\n"}, nil
}

// document is a file that is being written.
type document interface {
	add(rows []any) error
	// finish returns the file, which the caller must release.
	finish() (service.Blob, error)
	discard()
}

// content is a document whose rows go straight to its blob.
type content struct {
	form
	blob     *service.BlobWriter
	charset  string
	buffer   *[]byte // has what the blob still lacks
	hasRows  bool
	hasBytes bool // the blob does
}

// begin starts a file. A single one has one document instead of a list. id is the same in a retry. frame is for a layout.
func (w *writer) begin(run *pipeline.Run, buffer *[]byte, isSingle bool, id string, frame any) (document, error) {
	switch {
	case w.Format == "xlsx":
		return w.newWorkbook(run), nil
	case w.lines != nil:
		return w.newLineFile(run, frame), nil
	}
	form, err := w.formOf(run, isSingle, id)
	if err != nil {
		return nil, err
	}
	return w.newContent(run, buffer, form)
}

func (w *writer) newContent(run *pipeline.Run, buffer *[]byte, form form) (*content, error) {
	mediaType := form.mediaType
	if !form.isBinary {
		mediaType += "; charset=" + cmp.Or(w.charset, "utf-8")
	}
	blob, err := run.Blobs.Create(mediaType, "")
	if err != nil {
		return nil, err
	}
	*buffer = append((*buffer)[:0], form.head...)
	return &content{form: form, blob: blob, charset: w.charset, buffer: buffer}, nil
}

func (c *content) add(rows []any) (err error) {
	if len(rows) > 0 && c.prepare != nil {
		if *c.buffer, err = c.prepare(*c.buffer, rows, !c.hasRows); err != nil {
			return err
		}
	}
	for _, row := range rows {
		if *c.buffer, err = c.row(*c.buffer, row, !c.hasRows); err != nil {
			return err
		}
		c.hasRows = true
		if len(*c.buffer) < flushSize {
			continue
		}
		if err := c.flush(); err != nil {
			return err
		}
	}
	return nil
}

func (c *content) flush() (err error) {
	data := *c.buffer
	if len(data) == 0 {
		return nil
	}
	*c.buffer = data[:0]
	if !c.isBinary {
		if data, err = c.encode(data); err != nil {
			return pipeline.LibraryError(err)
		}
	}
	c.hasBytes = true
	_, err = c.blob.Write(data)
	return err
}

// encode returns a text in the file's character set.
func (c *content) encode(text []byte) ([]byte, error) {
	if !utf8.Valid(text) {
		text = withoutSurrogates(string(text))
	}
	if isUTF8(c.charset) {
		return text, nil
	}
	data, err := charset.Encode(c.charset, text)
	if err != nil || !c.hasBytes {
		return data, err
	}
	mark, err := charset.Encode(c.charset, nil) // only the first part has a byte order mark
	return bytes.TrimPrefix(data, mark), err
}

// withoutSurrogates replaces each unpaired surrogate with U+FFFD.
func withoutSurrogates(text string) (valid []byte) {
	for text != "" {
		r, size := value.DecodeRune(text)
		valid, text = utf8.AppendRune(valid, r), text[size:]
	}
	return valid
}

// end writes the rest of a file.
func (c *content) end() (err error) {
	if !c.hasRows && c.prepare != nil {
		if *c.buffer, err = c.prepare(*c.buffer, nil, true); err != nil {
			return err
		}
	}
	*c.buffer = append(*c.buffer, c.tail...)
	return c.flush()
}

func (c *content) finish() (service.Blob, error) {
	if err := c.end(); err != nil {
		c.discard()
		return service.Blob{}, err
	}
	return c.blob.Finish()
}

func (c *content) discard() { c.blob.Discard() }
