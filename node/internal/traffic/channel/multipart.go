package channel

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"strconv"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/internal/mediatype"
	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/platform/problem"
	"signalbox.internal/node/library"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/service"
)

const (
	multipartType = "multipart/form-data"
	maxFieldBytes = 1 << 20  // limits the total size of field names and text values, which stay in memory
	maxPartHeader = 16 << 10 // limits one part's headers, including up to 4 KiB that the parser reads ahead
)

// multipartBoundary returns the request's multipart boundary. ok reports whether the channel reads
// this request as multipart/form-data.
func (x *exchange) multipartBoundary() (boundary string, ok bool) {
	if !x.e.spec.Multipart || !hasBody(x.r) {
		return "", false
	}
	kind, params := mediatype.Parse(x.r.Header.Get("Content-Type"))
	return params["boundary"], kind == multipartType
}

// inputMultipart builds the service's input from a multipart/form-data body. Text parts become
// fields, as in a URL-encoded form, and each file becomes a blob.
func (x *exchange) inputMultipart(boundary string, q *query) *problem.Doc {
	if boundary == "" {
		return malformed("the Content-Type header has no multipart boundary")
	}
	form := &formReader{x: x, fields: &library.Object{}}
	p := x.streamUpload(func(body io.Reader) (*problem.Doc, error) {
		defer x.watchSlowBody(-1)()
		return form.read(body, boundary)
	})
	if p != nil {
		return p
	}
	shape := x.shape()
	shape.Fields(form.fields)
	if x.merges() {
		x.merge(form.fields, q)
	}
	shape.Complete(form.fields, true)
	return x.take(x.e.bodies.Encode(form.fields))
}

// formReader collects the fields and files of a multipart/form-data body.
type formReader struct {
	x      *exchange
	fields *library.Object
	size   int64 // bytes of field names and text values so far; limited by maxFieldBytes
}

// read parses all parts of body into f.fields. It returns a problem for an invalid form, and an
// error if the body cannot be read or stored.
func (f *formReader) read(body io.Reader, boundary string) (*problem.Doc, error) {
	source := &meteredReader{source: body}
	// The parser treats an EOF within a part's headers as the end of the form, so it never gets
	// one.
	parts := multipart.NewReader(io.MultiReader(source, strings.NewReader("\r\n"), unexpectedEOFReader{}), boundary)
	for n := 1; ; n++ {
		source.limit = source.count + maxPartHeader
		part, err := parts.NextPart()
		source.limit = -1
		var p *problem.Doc
		switch {
		case errors.Is(err, io.EOF) && source.err == nil:
			_, err = io.Copy(io.Discard, source) // the epilogue, and the checksum of a gzip body
			return nil, err
		case err == nil && n > service.MaxParts:
			return formTooLarge(fmt.Sprintf("the form has more than %d parts", service.MaxParts)), nil
		case err == nil:
			p, err = f.add(part, n)
		}
		_, spoolFailed := errors.AsType[*service.Error](err)
		switch {
		case p != nil || spoolFailed:
			return p, err
		case errors.Is(source.err, errReadLimit):
			return malformed(fmt.Sprintf("the headers of part %d are longer than %d bytes, or the body does not use the declared boundary", n, maxPartHeader)), nil
		case source.err != nil:
			return nil, source.err
		case err != nil:
			return malformed(fmt.Sprintf("part %d of the multipart body is truncated or malformed", n)), nil
		}
	}
}

// unexpectedEOFReader is a reader that always fails with [io.ErrUnexpectedEOF].
type unexpectedEOFReader struct{}

// Read implements [io.Reader].
func (unexpectedEOFReader) Read([]byte) (int, error) { return 0, io.ErrUnexpectedEOF }

// formTooLarge returns a 413 problem for a form that exceeds a limit.
func formTooLarge(detail string) *problem.Doc {
	return &problem.Doc{Status: http.StatusRequestEntityTooLarge, Code: codeTooLarge, Detail: detail}
}

// add reads part number n into the form's fields. A part is stored as a file if it has a file name
// or a media type that is not text.
func (f *formReader) add(part *multipart.Part, n int) (*problem.Doc, error) {
	_, disposition := mediatype.Parse(part.Header.Get("Content-Disposition"))
	name := strings.Clone(disposition["name"])
	if name == "" || !utf8.ValidString(name) {
		return malformed(fmt.Sprintf("part %d has no Content-Disposition header with a valid field name", n)), nil
	}
	f.size += int64(len(name))
	mediaType := part.Header.Get("Content-Type")
	kind, params := mediatype.Parse(cmp.Or(mediaType, "text/plain"))
	filename, isFile := disposition["filename"]
	if !isFile && (strings.HasPrefix(kind, "text/") || payload.MediaOf(kind, payload.Auto).Kind != "") {
		return f.addText(name, part, params["charset"])
	}
	// A browser sends the relative path of each file in an uploaded folder.
	blob, err := f.x.spool(part, mediaType, service.CleanFileName(filename[strings.LastIndexAny(filename, `/\`)+1:]))
	if err != nil {
		return nil, err
	}
	if isFile && filename == "" && blob.Size == 0 { // a browser's file input without a selection
		f.x.call.Blobs.Release(blob)
		return f.reserveFieldMemory(), nil
	}
	handle := &library.Object{}
	handle.Set("$blob", blob.ID)
	handle.Set("size", json.Number(strconv.FormatInt(blob.Size, 10)))
	handle.Set("type", strings.ToValidUTF8(blob.Type, ""))
	handle.Set("name", blob.Name)
	f.set(name, handle)
	return f.reserveFieldMemory(), nil
}

// addText reads a text field and converts it to UTF-8 from the named character set.
func (f *formReader) addText(name string, content io.Reader, charsetName string) (*problem.Doc, error) {
	data, err := io.ReadAll(io.LimitReader(content, max(0, maxFieldBytes-f.size)+1))
	if err != nil {
		return nil, err
	}
	f.size += int64(len(data))
	if p := f.reserveFieldMemory(); p != nil {
		return p, nil
	}
	text, err := charset.UTF8(charsetName, data)
	if err != nil {
		p := f.x.decodeProblem(err)
		p.Detail = fmt.Sprintf("the field %.100q: %s", name, p.Detail)
		return p, nil
	}
	f.set(name, string(text))
	return nil, nil
}

// reserveFieldMemory reserves memory for the fields read so far, or returns a problem if they
// exceed maxFieldBytes.
func (f *formReader) reserveFieldMemory() *problem.Doc {
	if f.size > maxFieldBytes {
		return formTooLarge(fmt.Sprintf("the text fields of the form are larger than %d bytes; send large values as files", maxFieldBytes))
	}
	return f.x.reserveBodyMemory(f.x.r.Context(), f.size, payload.Text)
}

// set stores a field's value. The values of a repeated field are collected in a list.
func (f *formReader) set(name string, value any) {
	if old, repeated := f.fields.Get(name); repeated {
		list, ok := old.([]any)
		if !ok {
			list = []any{old}
		}
		value = append(list, value)
	}
	f.fields.Set(name, value)
}
