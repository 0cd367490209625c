package payload

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/library"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/ordered"
)

// ErrTooLarge says that the JSON which a body unfolds to is longer than a service may get.
var ErrTooLarge = errors.New("the decoded body exceeds the input limit for a service")

// Input makes the input of a service, whose input schema is given, from a body. merge,
// unless it is nil, is called with the object that a body is, to add to it.
func (r *Rules) Input(body []byte, m Media, schema json.RawMessage, merge func(*library.Object)) ([]byte, error) {
	if m.Kind == Auto {
		m.Kind = sniff(body)
	}
	if m.Kind == JSON {
		return r.inputJSON(body, m, merge)
	}
	value, err := r.decode(body, m)
	if err != nil {
		return nil, err
	}
	if m.Kind != Binary {
		value = r.Shape(schema).Typed(value)
	}
	if o, ok := value.(*library.Object); ok && merge != nil {
		merge(o)
	}
	if m.Kind == Form || m.Kind == XML {
		r.Shape(schema).Complete(value, m.Kind == Form)
	}
	return r.Encode(value)
}

// inputJSON takes a JSON body as it is when nothing is merged into it.
func (r *Rules) inputJSON(body []byte, m Media, merge func(*library.Object)) ([]byte, error) {
	body, err := charset.UTF8(m.charset, body)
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
func (r *Rules) decode(body []byte, m Media) (any, error) {
	switch m.Kind {
	case XML:
		o := r.xml
		if m.charset != "" { // what the transport says counts, not what the document says
			text, err := charset.UTF8(m.charset, body)
			if err != nil {
				return nil, err
			}
			body, o.Unicode = text, true
		}
		return library.ParseXML(body, o)
	case CSV:
		return readCSV(body, m, r.csv)
	case Binary:
		return base64.StdEncoding.EncodeToString(body), nil
	}
	text, err := charset.UTF8(m.charset, body)
	if err != nil {
		return nil, err
	}
	if m.Kind == Form {
		return library.ParseForm(string(text))
	}
	return string(text), nil
}

// Encode writes a value as an input. Some bodies are short because they name
// something long once, so the size of the JSON is bounded on its own.
func (r *Rules) Encode(value any) ([]byte, error) {
	input, err := ordered.Append(nil, value, int(max(library.MaxArguments, 8*r.maxBody)))
	if e, ok := errors.AsType[*library.Error](err); ok && e.Code == "library.limit" {
		return nil, ErrTooLarge
	}
	return input, err
}
