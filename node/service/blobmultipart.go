package service

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/textproto"
	"sort"
	"strings"

	"golang.org/x/net/http/httpguts"

	"signalbox.internal/node/library/number"
)

// MaxParts is the largest number of parts in a multipart body, received or sent.
const MaxParts = 1000

// Part is one part of a multipart body: a file if Blob is set, otherwise a text field.
type Part struct {
	Name string `json:"name"`
	Text string `json:"text,omitempty"`
	Blob *Blob  `json:"blob,omitempty"`
}

// Parts are the parts of a multipart body. In JSON they are a list of [Part], or an object whose
// values are strings, numbers, booleans, blobs, lists of these, or null for no part.
type Parts []Part

// UnmarshalJSON implements [json.Unmarshaler].
func (p *Parts) UnmarshalJSON(data []byte) error {
	d := json.NewDecoder(bytes.NewReader(data))
	d.DisallowUnknownFields()
	if data[0] != '{' {
		return d.Decode((*[]Part)(p))
	}
	*p = Parts{}
	if _, err := d.Token(); err != nil {
		return err
	}
	for d.More() {
		key, err := d.Token()
		if err != nil {
			return err
		}
		values := make([]json.RawMessage, 1)
		if err = d.Decode(&values[0]); err == nil && values[0][0] == '[' {
			err = json.Unmarshal(bytes.Clone(values[0]), &values)
		}
		for i := 0; i < len(values) && err == nil; i++ {
			err = p.add(fmt.Sprint(key), values[i])
		}
		if err != nil {
			return fmt.Errorf("the multipart field %.100q: %w", key, err)
		}
	}
	return nil
}

func (p *Parts) add(name string, value json.RawMessage) (err error) {
	part := Part{Name: name}
	switch value[0] {
	case 'n':
		return nil
	case '"':
		err = json.Unmarshal(value, &part.Text)
	case 't', 'f':
		part.Text = string(value)
	case '{', '[':
		if json.Unmarshal(value, &part.Blob) != nil || part.Blob.ID == "" {
			return errors.New("expected a string, number, boolean or blob; to send JSON, create a blob of it")
		}
	default:
		part.Text = number.Plain(string(value))
	}
	if *p = append(*p, part); len(*p) > MaxParts {
		return fmt.Errorf("the body has more than %d parts", MaxParts)
	}
	return err
}

// Multipart returns a multipart body and its media type with the boundary. An empty mediaType means
// multipart/form-data. The body reads from the blobs of the parts without copying them.
func (s *Blobs) Multipart(mediaType string, parts Parts) (*io.SectionReader, string, error) {
	kind, params, err := mime.ParseMediaType(cmp.Or(mediaType, "multipart/form-data"))
	switch {
	case err != nil || !strings.HasPrefix(kind, "multipart/"):
		return nil, "", wrongBlobArgs("the type of a multipart body is %.100q; expected one such as multipart/form-data or multipart/mixed", mediaType)
	case len(parts) > MaxParts:
		return nil, "", wrongBlobArgs("the multipart body has %d parts; the limit is %d", len(parts), MaxParts)
	}
	var body joined
	var framing bytes.Buffer
	flush := func() {
		body.add(io.NewSectionReader(strings.NewReader(framing.String()), 0, int64(framing.Len())))
		framing.Reset()
	}
	w := multipart.NewWriter(&framing)
	for _, part := range parts {
		header, err := part.header(kind == "multipart/form-data")
		if err != nil {
			return nil, "", err
		}
		_, _ = w.CreatePart(header) // writing to a buffer cannot fail
		if part.Blob == nil {
			framing.WriteString(part.Text)
			continue
		}
		content, err := s.Open(*part.Blob)
		if err != nil {
			return nil, "", err
		}
		flush()
		body.add(content)
	}
	_ = w.Close()
	flush()
	params["boundary"] = w.Boundary()
	return io.NewSectionReader(&body, 0, body.size), mime.FormatMediaType(kind, params), nil
}

// header escapes names as browsers do (RFC 7578 forbids filename*).
func (p Part) header(form bool) (textproto.MIMEHeader, error) {
	quote := func(text string) string {
		return `"` + strings.NewReplacer("\r", "%0D", "\n", "%0A", `"`, "%22", `\`, `\\`, "\x00", "%00").Replace(text) + `"`
	}
	disposition, header := "form-data", textproto.MIMEHeader{}
	if !form {
		disposition = "inline"
		header.Set("Content-Type", "text/plain; charset=utf-8")
	}
	disposition += "; name=" + quote(p.Name)
	if p.Blob != nil {
		if !httpguts.ValidHeaderFieldValue(p.Blob.Type) {
			return nil, wrongBlobArgs("the blob of the multipart field %.100q has an invalid type", p.Name)
		}
		header.Set("Content-Type", cmp.Or(p.Blob.Type, octetStream))
		if name := CleanFileName(baseName(p.Blob.Name)); name != "" {
			disposition += "; filename=" + quote(name)
		}
	}
	header.Set("Content-Disposition", disposition)
	return header, nil
}

// joined is an [io.ReaderAt] of several sections in sequence.
type joined struct {
	sections []*io.SectionReader
	ends     []int64
	size     int64
}

func (j *joined) add(r *io.SectionReader) {
	j.size += r.Size()
	j.sections, j.ends = append(j.sections, r), append(j.ends, j.size)
}

// ReadAt implements [io.ReaderAt].
func (j *joined) ReadAt(p []byte, offset int64) (n int, err error) {
	for n < len(p) {
		at := offset + int64(n)
		i := sort.Search(len(j.ends), func(i int) bool { return j.ends[i] > at })
		if i == len(j.ends) {
			return n, io.EOF
		}
		rest := j.ends[i] - at
		want := int(min(int64(len(p)-n), rest))
		read, err := j.sections[i].ReadAt(p[n:n+want], j.sections[i].Size()-rest)
		n += read
		if read < want {
			return n, err
		}
	}
	return n, nil
}
