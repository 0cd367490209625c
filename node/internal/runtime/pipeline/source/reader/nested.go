package reader

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/notation"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/internal/runtime/pipeline/identify"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library"
)

// This file reads the inner lists of JSON and XML, and the fields around their records.

// parentOf returns the $parent that a document provides, or nil. It reads the document in a pass of its own, because
// those fields can follow the records.
func (in *Input) parentOf(ctx context.Context, index int) (*value.Object, error) {
	s := &in.settings
	if !s.isTree() || len(s.Records) == 0 || !s.Parent.Needs(len(s.Parent.Inner)) {
		return nil, nil
	}
	options := in.options
	options.Outline, options.Ignore = &records.Outline{Limit: maxRecord, OmitsFirst: true}, func(string) bool { return true }
	file, err := records.Open(ctx, in.source, options)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	file.Skip(index)
	d, err := file.Next()
	for err == nil && !options.Outline.IsFull() {
		_, err = d.Next()
	}
	var document any
	switch err {
	case nil:
		err = errors.New("the fields around the records exceed the limit of 4 MiB, so they cannot be used as " + model.ParentField)
	case io.EOF: //nolint:errorlint // a wrapped one means a truncated file
		document, err = parseOutline(options)
	}
	if err != nil && s.Parent.All { // the records of a sample matter more
		return nil, unlessInvalid(err)
	} else if err != nil {
		return nil, err
	}
	return s.Parent.OfDocument(document, s.Records)
}

func parseOutline(o records.Options) (any, error) {
	switch text := o.Outline.Text; {
	case records.Blank(text):
		return nil, nil
	case o.Format == payload.JSON:
		return value.Parse(text)
	default:
		o.XML.Unicode = true
		document, err := library.ParseXML(text, o.XML)
		return value.From(document), err
	}
}

// addNested adds the records in an element of the outermost list. Their IDs do not depend on the use of $parent.
func (r *batcher) addNested(ctx context.Context, d records.Document, line int, element decoded) (err error) {
	settings := r.input.settings.Parent
	if r.nested, err = settings.Expand(r.nested[:0], element.value, r.parent); err != nil {
		return fmt.Errorf("line %d: %w", line, err)
	}
	if len(r.nested) == 0 {
		r.current.Skipped++
	}
	for _, record := range r.nested {
		element.value, element.damage = record.Value, record.Err
		if len(settings.Inner) > 0 {
			element.digest, element.size = r.decoder.ids.Record(func(out []byte) []byte {
				return identify.AppendForm(append(out, record.Around...), record.Own)
			})
		}
		if err := r.add(ctx, d, line, element); err != nil {
			return err
		}
	}
	return nil
}

// InElements returns the columns with their paths in the elements of the outermost list. It omits those of the document.
func (s *Settings) InElements(columns []notation.Column) (found []notation.Column) {
	if s.IsVerified() || s.Parent.IsZero() {
		return columns
	}
	for _, c := range columns {
		lists := s.Parent.Inner
		for len(lists) > 0 && len(c.Path) > 1 && c.Path[0] == model.ParentField {
			lists, c.Path = lists[:len(lists)-1], c.Path[1:]
		}
		if len(c.Path) == 0 || c.Path[0] != model.ParentField {
			c.Path = append(slices.Concat(lists...), c.Path...)
			found = append(found, c)
		}
	}
	return found
}
