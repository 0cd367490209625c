package payload

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/library"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/ordered"
)

// ErrTooLarge says that the JSON which a body unfolds to is longer than a service may get.
var ErrTooLarge = errors.New("the decoded body exceeds the input limit for a service")

// Input converts a body to the input of a service with the given schema. merge, unless it is nil,
// is called with the body if that is an object, to add to it. The error is a [*service.Error] if
// the body can be parsed but does not match the schema; most such errors are left to the call.
func (r *Rules) Input(body []byte, m Media, schema json.RawMessage, merge func(*library.Object)) (input []byte, err error) {
	f := r.formatOfBody(body, m)
	if f.Verbatim {
		input, err = r.inputJSON(body, m, merge)
	} else {
		input, err = r.inputTyped(f, body, m, schema, merge)
	}
	if err != nil && !f.Binary {
		return nil, cmp.Or(containerError(body), err)
	}
	return input, err
}

// formatOfBody returns the format in which a body is read.
func (r *Rules) formatOfBody(body []byte, m Media) *Format {
	const spreadsheetML = "urn:schemas-microsoft-com:office:spreadsheet" // XML that is often named .xls
	f := FormatOf(m.Kind)
	switch {
	case m.Kind == Auto:
		return FormatOf(sniff(body))
	case f.Workbook != nil && r.records.Format == "" && sniff(body) == XML && bytes.Contains(body[:min(len(body), 4096)], []byte(spreadsheetML)):
		return FormatOf(XML)
	}
	return f
}

// inputTyped converts a body whose format has no types of its own.
func (r *Rules) inputTyped(f *Format, body []byte, m Media, schema json.RawMessage, merge func(*library.Object)) ([]byte, error) {
	value, err := r.decode(f, body, m)
	if err != nil {
		return nil, err
	}
	value = hl7Input(value)
	s, found := r.Shape(schema), problems{rules: r}
	if table, ok := value.(*library.CSVTable); ok {
		value, s, found.table = table.Rows, s.In(r.notationOf(table.Delimiter)), table
	}
	if !f.Typed {
		value = s.Convert(value, found.mismatch)
	}
	if o, ok := value.(*library.Object); ok && merge != nil {
		merge(o)
	}
	if f.Complete != nil {
		f.Complete(s, value)
	}
	if err := found.checkSample(schema); err != nil {
		return nil, err
	}
	input, err := r.encode(make([]byte, 0, min(len(body), maxPreallocated)), value)
	if err != nil {
		return nil, err
	}
	if found.table != nil {
		found.table.Rows = nil // release them during validation
	}
	if err := found.check(input, schema); err != nil {
		return nil, err
	}
	return input, nil
}

// inputJSON takes a JSON body as it is when nothing is merged into it.
func (r *Rules) inputJSON(body []byte, m Media, merge func(*library.Object)) ([]byte, error) {
	body, err := charset.UTF8(m.label(), body)
	if err == nil {
		err = library.CheckDepth(body, 0)
	}
	if err != nil {
		return nil, err
	}
	if len(bytes.TrimSpace(body)) == 0 {
		return nil, errors.New("the body is blank")
	}
	if merge != nil && bytes.TrimLeft(body, " \t\r\n")[0] == '{' {
		value, err := library.DecodeJSON(body)
		if err != nil {
			return nil, err
		}
		if o, ok := value.(*library.Object); ok {
			merge(o)
			return r.Encode(o)
		}
	}
	if !gjson.ValidBytes(body) { // three times as fast as encoding/json
		if _, err := library.DecodeJSON(body); err != nil { // says where
			return nil, err
		}
		return nil, errors.New("the body cannot be read")
	}
	return body, nil
}

// decode takes a body apart that is not JSON.
func (r *Rules) decode(f *Format, body []byte, m Media) (any, error) {
	switch {
	case f.Parse != nil:
		return f.Parse(r, body, m)
	case f.HasRecords():
		return r.readList(f, body, m)
	}
	return readText(r, body, m)
}

func readText(_ *Rules, body []byte, m Media) (any, error) {
	text, err := charset.UTF8(m.label(), body)
	return string(text), err
}

func readBinary(_ *Rules, body []byte, _ Media) (any, error) {
	return base64.StdEncoding.EncodeToString(body), nil
}

func readForm(_ *Rules, body []byte, m Media) (any, error) {
	text, err := charset.UTF8(m.label(), body)
	if err != nil {
		return nil, err
	}
	return library.ParseForm(string(text))
}

// readXML prefers the character set of the media type to the document's, and that to the default.
func (r *Rules) readXML(body []byte, m Media) (value any, err error) {
	o := r.xml
	o.Unicode = m.label() != ""
	if m.charset != "" {
		body, err = charset.UTF8(m.charset, body)
	} else if o.Unicode {
		body, err = charset.XMLOr(m.DefaultCharset, body)
	}
	if err != nil {
		return nil, err
	}
	return library.ParseXML(body, o)
}

// Encode writes a value as an input. Some bodies are short because they name
// something long once, so the size of the JSON is bounded on its own.
func (r *Rules) Encode(value any) ([]byte, error) { return r.encode(nil, value) }

// maxPreallocated bounds the buffer that is reserved for an input on the guess that it is as long as its body.
const maxPreallocated = 64 << 10

func (r *Rules) encode(buffer []byte, value any) ([]byte, error) {
	input, err := ordered.Append(buffer, value, r.maxInput())
	if e, ok := errors.AsType[*library.Error](err); ok && e.Code == "library.limit" {
		return nil, r.inputTooLarge()
	}
	return input, err
}

// maxInput is the limit of an input in bytes of JSON.
func (r *Rules) maxInput() int { return int(max(library.MaxArguments, 8*r.maxBody)) }

func (r *Rules) inputTooLarge() error {
	return fmt.Errorf("%w, which is %d bytes of JSON; send less data, or raise max_body to more than an eighth of its decoded size", ErrTooLarge, r.maxInput())
}
