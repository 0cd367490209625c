package records

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"signalbox.internal/node/library/xmlmap"
)

// array reads the elements of a JSON array: the document itself, or the value at a path of keys.
type array struct {
	window  *window
	decoder *json.Decoder
	path    []string
	inside  bool
	ignore  func(raw string) bool // see [Options.Ignore]

	isPlain    bool  // the decoder is suspended; see [array.plainElement]
	hasElement bool  // one was read meanwhile
	skipped    int64 // what the decoder's offsets lack
}

func newArray(text io.Reader, o Options) *array {
	w := newWindow(text, o)
	return &array{window: w, decoder: newDecoder(w), ignore: o.Ignore, path: strings.FieldsFunc(o.Path, func(r rune) bool { return r == '/' })}
}

// offset returns the end of the decoder's last token.
func (a *array) offset() int64 { return a.decoder.InputOffset() + a.skipped }

// Next implements [Reader].
func (a *array) Next() (Record, error) {
	if !a.inside {
		if err := a.enter(); err != nil {
			return Record{}, err
		}
		a.inside, a.isPlain = true, true
		a.window.release(a.offset())
	}
	r, end, err := a.element()
	if err != nil {
		return Record{}, err
	}
	size := len(r.Raw)
	a.window.release(end - int64(size))
	r.Line = a.window.line
	a.window.releaseRecord(end)
	if size > a.window.limit {
		return Record{}, recordTooLarge(r.Line, a.window.limit, "")
	}
	text, _ := r.Value.(JSONText)
	r.checkEncoding()
	if err := checkDepth(string(text)); err != nil {
		r.Value, r.Err = nil, err
	}
	return r, nil
}

// element returns the text and value of the next element, with its end.
func (a *array) element() (_ Record, end int64, _ error) {
	if a.isPlain {
		if r, end := a.plainElement(); end > 0 {
			return r, end, nil
		}
		if err := a.resume(); err != nil {
			return Record{}, 0, a.failure(err)
		}
	}
	if !a.decoder.More() {
		return Record{}, 0, a.leave()
	}
	var value json.RawMessage
	if err := a.decoder.Decode(&value); err != nil {
		return Record{}, 0, a.failure(err)
	}
	text := string(value)
	return Record{Raw: text, Value: JSONText(text)}, a.offset(), nil
}

func (a *array) token() (json.Token, error) {
	t, err := a.decoder.Token()
	if err != nil {
		return nil, a.failure(err)
	}
	a.window.release(a.offset())
	return t, nil
}

// enter reads up to the first element. It returns io.EOF for a blank document.
func (a *array) enter() error {
	t, err := a.decoder.Token()
	if errors.Is(err, io.EOF) {
		return io.EOF
	}
	if err != nil {
		return a.failure(err)
	}
	for _, key := range a.path {
		if t != json.Delim('{') {
			return fmt.Errorf("line %d: expected an object with the key %q; check file.record", a.window.line, key)
		}
		if t, err = a.member(key); err != nil || t == nil {
			return cmp.Or(err, fmt.Errorf("the object that ends on line %d has no key %q; check file.record", a.window.line, key))
		}
	}
	if t != json.Delim('[') {
		return fmt.Errorf("line %d: expected a JSON array; set file.record to the key of the array, or body=jsonl if each line is a record", a.window.line)
	}
	return nil
}

// jsonNull stands for the token of null, which is nil.
type jsonNull struct{}

// member skips to a key of the current object, and returns the first token of its value. Without that key, it
// leaves the object and returns nil.
func (a *array) member(key string) (json.Token, error) {
	for a.decoder.More() {
		name, err := a.token()
		if err != nil {
			return nil, err
		}
		t, err := a.token()
		if err != nil || name == key {
			return cmp.Or[json.Token](t, jsonNull{}), err
		}
		if err := a.skip(nesting(t)); err != nil {
			return nil, err
		}
	}
	_, err := a.token()
	return nil, err
}

func nesting(t json.Token) int {
	switch t {
	case json.Delim('['), json.Delim('{'):
		return 1
	case json.Delim(']'), json.Delim('}'):
		return -1
	}
	return 0
}

// skip reads until depth open arrays and objects are closed.
func (a *array) skip(depth int) error {
	for depth > 0 {
		t, err := a.token()
		if err != nil {
			return err
		}
		if depth += nesting(t); depth > xmlmap.MaxDepth {
			return limitError(fmt.Sprintf("line %d: values are nested deeper than %d levels", a.window.line, xmlmap.MaxDepth))
		}
	}
	return nil
}

// leave checks the rest of the document, so that a truncated file does not succeed.
func (a *array) leave() error {
	if err := a.skip(1); err != nil {
		return err
	}
	for _, key := range slices.Backward(a.path) {
		if t, err := a.member(key); err != nil || t != nil {
			return cmp.Or(err, fmt.Errorf("line %d: the key %q is repeated, so its records would be incomplete; correct the file", a.window.line, key))
		}
	}
	_, err := a.decoder.Token()
	if errors.Is(err, io.EOF) {
		return io.EOF
	}
	if _, syntax := errors.AsType[*json.SyntaxError](err); err != nil && !syntax {
		return a.failure(err)
	}
	return fmt.Errorf("line %d: unexpected data after the JSON document; set body=jsonl if each line is a record", a.window.line)
}

// failure adds the line of the value that was being read.
func (a *array) failure(err error) error {
	w := a.window
	w.release(w.start + int64(len(w.held)-len(bytes.TrimLeft(w.held, ", \t\r\n"))))
	_, syntax := errors.AsType[*json.SyntaxError](err)
	cut := syntax && err.Error() == "unexpected end of JSON input" // how the decoder reports an end that More found
	switch {
	case errors.Is(err, errWindowFull):
		return recordTooLarge(w.line, w.limit, "")
	case cut, err == io.EOF, err == io.ErrUnexpectedEOF: //nolint:errorlint // wrapped ones come from the file, not the decoder
		return fmt.Errorf("line %d: the JSON document is truncated", w.line)
	case syntax:
		return fmt.Errorf("line %d: invalid JSON: %w", w.line, err)
	}
	return err
}
